package io.outboxcdc.sql.internal.task;

/** The connector options in which the operator states what neither the task nor {@code outboxctl} can find out. */
public final class RecoveryOption {

    /** The operator's statement that nothing deletes an outbox row before it is delivered. */
    public static final String ROWS_KEPT = "recovery.rows.kept";

    /** The operator's statement that every writer locks the aggregate before it inserts an event. */
    public static final String WRITERS_LOCK = "recovery.writers.lock";

    /** The operator's statement that the rows from before the slot were delivered. Its value is the slot's position, so it excuses no later slot. */
    public static final String ROWS_DELIVERED = "existing.rows.delivered";

    private RecoveryOption() {}
}
