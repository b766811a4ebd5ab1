/**
 * Verifies delivery by comparing committed events with consumed records. {@link io.outboxcdc.client.ledger.Ledger}
 * works in memory while writers run; {@link io.outboxcdc.client.ledger.Reconciliation} compares existing data of any
 * size. Neither depends on Kafka or JDBC.
 */
@NullMarked
package io.outboxcdc.client.ledger;

import org.jspecify.annotations.NullMarked;
