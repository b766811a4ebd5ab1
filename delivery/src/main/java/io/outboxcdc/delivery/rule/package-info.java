/**
 * The one answer to "is this row in Kafka, and if not, why?". Readers gather {@link io.outboxcdc.delivery.rule.Fact facts},
 * {@link io.outboxcdc.delivery.rule.DeliveryRule} decides, and each command only acts on the outcome.
 */
@NullMarked
package io.outboxcdc.delivery.rule;

import org.jspecify.annotations.NullMarked;
