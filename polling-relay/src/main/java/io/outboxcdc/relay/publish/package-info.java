/** Publishes to Kafka: routing, topic creation and transactions. */
@NullMarked
package io.outboxcdc.relay.publish;

import org.jspecify.annotations.NullMarked;
