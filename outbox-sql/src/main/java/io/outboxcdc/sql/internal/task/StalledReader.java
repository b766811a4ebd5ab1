package io.outboxcdc.sql.internal.task;

/**
 * Names the idle session that a task keeps while it has closed its replication connection because it cannot take more. The
 * session tells such a task from one that has crashed, without Kafka or Connect.
 */
public final class StalledReader {

    /** The session's {@code application_name} is this and the slot's name, which PostgreSQL cuts to 63 characters. */
    public static final String PREFIX = "Outbox stalled: ";

    /** While a session has this name and the slot's, the task closes its replication connection, so that the slot can be dropped. */
    public static final String RELEASE_PREFIX = "Outbox dropping: ";

    private StalledReader() {}
}
