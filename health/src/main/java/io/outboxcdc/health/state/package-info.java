/** Facts, and pure functions of them: states, lag, growth and forecasts. */
@NullMarked
package io.outboxcdc.health.state;

import org.jspecify.annotations.NullMarked;
