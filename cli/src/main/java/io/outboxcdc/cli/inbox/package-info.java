/** The {@code inbox} commands. */
@NullMarked
package io.outboxcdc.cli.inbox;

import org.jspecify.annotations.NullMarked;
