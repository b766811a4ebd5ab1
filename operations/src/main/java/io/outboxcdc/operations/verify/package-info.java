/** Compares outbox rows with Kafka records. */
@NullMarked
package io.outboxcdc.operations.verify;

import org.jspecify.annotations.NullMarked;
