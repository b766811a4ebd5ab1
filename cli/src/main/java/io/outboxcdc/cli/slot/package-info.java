/** The {@code slot} commands. */
@NullMarked
package io.outboxcdc.cli.slot;

import org.jspecify.annotations.NullMarked;
