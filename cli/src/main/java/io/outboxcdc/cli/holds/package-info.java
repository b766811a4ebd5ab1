/** The {@code holds} commands. */
@NullMarked
package io.outboxcdc.cli.holds;

import org.jspecify.annotations.NullMarked;
