/** Converts outbox rows to the change records that Debezium's connector would emit. */
@NullMarked
package io.outboxcdc.relay.change;

import org.jspecify.annotations.NullMarked;
