/** The {@code tail} command. */
@NullMarked
package io.outboxcdc.cli.tail;

import org.jspecify.annotations.NullMarked;
