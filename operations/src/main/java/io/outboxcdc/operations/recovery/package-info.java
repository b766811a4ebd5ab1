/** Recovers a lost slot, and replays the events that Kafka lacks when a slot is changed. */
@NullMarked
package io.outboxcdc.operations.recovery;

import org.jspecify.annotations.NullMarked;
