package io.outboxcdc.sql.internal.task;

/** The connector options that {@code outboxctl} reads. The task does not use them. */
public final class RecoveryOption {

    /** The operator's statement that nothing deletes an outbox row before it is delivered. */
    public static final String ROWS_KEPT = "recovery.rows.kept";

    /** The operator's statement that every writer locks the aggregate before it inserts an event. */
    public static final String WRITERS_LOCK = "recovery.writers.lock";

    private RecoveryOption() {}
}
