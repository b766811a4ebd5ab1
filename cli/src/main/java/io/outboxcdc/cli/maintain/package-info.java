/** The {@code maintain} command. */
@NullMarked
package io.outboxcdc.cli.maintain;

import org.jspecify.annotations.NullMarked;
