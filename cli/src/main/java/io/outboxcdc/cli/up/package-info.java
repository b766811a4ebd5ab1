/** The {@code up} command. */
@NullMarked
package io.outboxcdc.cli.up;

import org.jspecify.annotations.NullMarked;
