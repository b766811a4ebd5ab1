/** The {@code status} command. */
@NullMarked
package io.outboxcdc.cli.status;

import org.jspecify.annotations.NullMarked;
