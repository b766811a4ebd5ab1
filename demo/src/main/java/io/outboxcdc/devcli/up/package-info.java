/** The {@code up} command. */
@NullMarked
package io.outboxcdc.devcli.up;

import org.jspecify.annotations.NullMarked;
