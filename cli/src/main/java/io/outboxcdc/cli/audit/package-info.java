/** {@code outboxctl audit}: the events that the monitor's audit did not find in Kafka. */
@NullMarked
package io.outboxcdc.cli.audit;

import org.jspecify.annotations.NullMarked;
