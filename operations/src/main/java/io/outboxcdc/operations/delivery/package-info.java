/**
 * The one answer to "is this row in Kafka, and if not, why?". Readers gather {@link io.outboxcdc.operations.delivery.Fact facts},
 * {@link io.outboxcdc.operations.delivery.DeliveryRule} decides, and each command only acts on the outcome.
 */
@NullMarked
package io.outboxcdc.operations.delivery;

import org.jspecify.annotations.NullMarked;
