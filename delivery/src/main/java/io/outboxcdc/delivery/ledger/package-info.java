/**
 * Verifies delivery by comparing committed events with consumed records. {@link io.outboxcdc.delivery.ledger.Ledger}
 * works in memory while writers run; {@link io.outboxcdc.delivery.ledger.Reconciliation} compares existing data of any
 * size. Neither depends on Kafka or JDBC.
 */
@NullMarked
package io.outboxcdc.delivery.ledger;

import org.jspecify.annotations.NullMarked;
