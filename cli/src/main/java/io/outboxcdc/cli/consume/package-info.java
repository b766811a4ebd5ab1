/** The {@code consume} command. */
@NullMarked
package io.outboxcdc.cli.consume;

import org.jspecify.annotations.NullMarked;
