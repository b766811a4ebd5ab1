/** The {@code bench} command. */
@NullMarked
package io.outboxcdc.cli.bench;

import org.jspecify.annotations.NullMarked;
