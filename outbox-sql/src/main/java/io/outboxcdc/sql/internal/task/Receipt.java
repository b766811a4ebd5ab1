package io.outboxcdc.sql.internal.task;

/**
 * Who delivered a slot's events, and where to: the column {@code outbox_slot.receipt}.
 *
 * @param cluster Kafka's cluster id; empty if the task could not watch Kafka
 * @param position every event before this LSN was delivered
 * @param loss why a task concluded that Kafka lacks delivered events; empty if none has
 * @param json the whole column, whose other members only the task reads
 */
public record Receipt(String connector, String cluster, long position, boolean exactlyOnce, String loss, String json) {

    /**
     * SQL for a slot's receipt, or NULL unless it is valid. Registering the slot again voids it, and so does an older plugin, which
     * updates {@code delivered_lsn} but leaves its predecessor's receipt. It reads {@code j}, the slot's row as JSON, because older
     * scripts lack the columns.
     */
    public static final String IF_VALID = """
            (CASE WHEN (j ->> 'delivered_at')::timestamptz > (j ->> 'registered_at')::timestamptz
                AND (j #>> '{receipt,lsn}')::pg_lsn IS NOT DISTINCT FROM (j ->> 'delivered_lsn')::pg_lsn THEN nullif(j -> 'receipt', 'null') END)""";
}
