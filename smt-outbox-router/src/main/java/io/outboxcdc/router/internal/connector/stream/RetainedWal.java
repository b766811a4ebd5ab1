package io.outboxcdc.router.internal.connector.stream;

import io.outboxcdc.router.internal.connector.continuity.Session;

import java.sql.SQLException;
import java.util.Optional;

/**
 * Frees the WAL that a fully confirmed slot retains on an idle server. {@code restart_lsn} moves only to a record of running
 * transactions, and PostgreSQL writes the next one only after some activity. An empty transaction is enough. Not thread-safe.
 */
final class RetainedWal {

    /** An open transaction can hold the slot back too. The server must then be allowed to stay idle. */
    private static final int ATTEMPTS_PER_POSITION = 2;

    /** The task may confirm one byte less than the end of the WAL. */
    private static final String LAGGING_RESTART = """
            SELECT restart_lsn - '0/0' FROM pg_replication_slots
            WHERE slot_name = ? AND confirmed_flush_lsn - restart_lsn > pg_size_bytes(current_setting('wal_segment_size'))
                AND CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_flush_lsn() - confirmed_flush_lsn <= 1 END""";

    private long position;
    private int attempts;

    void free(Session session, String slot) throws SQLException {
        Optional<Long> restart = session.ifAllowed(LAGGING_RESTART, row -> row.getLong(1), slot);
        if (restart.isEmpty()) {
            return;
        }
        if (restart.get() != position) {
            position = restart.get();
            attempts = 0;
        }
        if (attempts < ATTEMPTS_PER_POSITION) {
            session.execute("SELECT pg_current_xact_id()");
            attempts++;
        }
    }
}
