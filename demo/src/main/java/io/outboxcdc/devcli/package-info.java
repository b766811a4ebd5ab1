/** The development commands of {@code outboxctl}. */
@NullMarked
package io.outboxcdc.devcli;

import org.jspecify.annotations.NullMarked;
