package io.outboxcdc.sql.internal.task;

/** The connector option that {@code slot recover} and {@code doctor} read. The task does not use it. */
public final class RecoveryOption {

    /** The operator's statement that nothing deletes an outbox row before it is delivered. */
    public static final String ROWS_KEPT = "recovery.rows.kept";

    private RecoveryOption() {}
}
