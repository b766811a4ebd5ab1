/**
 * The Kafka Connect plugin, in two halves. The SMT, {@link io.outboxcdc.router.OutboxRouter}, turns outbox rows into events and dead
 * letters under any Debezium connector class. The connector, {@link io.outboxcdc.router.OutboxConnector}, extends Debezium's
 * PostgreSQL connector with continuity checks, holds and a guard around the producer.
 *
 * <p>At run time it needs only Kafka Connect, Debezium, Jackson and slf4j, which are in the connector's folder or on the worker.
 */
@NullMarked
package io.outboxcdc.router;

import org.jspecify.annotations.NullMarked;
