package io.outboxcdc.sql.internal.task;

/**
 * Who delivered a slot's events, and where to: the column {@code outbox_slot.receipt}.
 *
 * @param cluster Kafka's cluster id; empty if the task could not watch Kafka
 * @param position every event before this LSN was delivered
 * @param loss why a task concluded that Kafka lacks delivered events; empty if none has
 * @param json the whole column, whose other members only the task reads
 */
public record Receipt(String connector, String cluster, long position, boolean exactlyOnce, String loss, String json) {}
