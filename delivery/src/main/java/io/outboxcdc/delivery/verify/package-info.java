/** Compares outbox rows with Kafka records. */
@NullMarked
package io.outboxcdc.delivery.verify;

import org.jspecify.annotations.NullMarked;
