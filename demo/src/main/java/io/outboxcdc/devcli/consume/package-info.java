/** The {@code consume} command. */
@NullMarked
package io.outboxcdc.devcli.consume;

import org.jspecify.annotations.NullMarked;
