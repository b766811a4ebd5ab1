package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.continuity.ServerSnapshot.Slot;
import io.outboxcdc.sql.internal.task.ServerHistory;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Reads the server's identity, history and slots. */
record ServerReader(Session session) {

    private static final Duration RELEASE = Duration.ofSeconds(3);
    private static final String SLOT = """
            SELECT confirmed_flush_lsn - '0/0', active,
                j ->> 'wal_status' = 'lost' OR j ->> 'invalidation_reason' IS NOT NULL OR j ->> 'conflicting' = 'true',
                restart_lsn - '0/0'
            FROM pg_replication_slots s, to_jsonb(s) j WHERE slot_name = ? AND database = current_database()""";

    /** Needs a replication session. */
    ServerSnapshot read(String slotName, RegistryTables registry) throws SQLException {
        Optional<Slot> slot = releasedSlot(slotName);
        // Check for a standby before reading the timeline, which a promotion between the two queries would change.
        boolean standby = session.one("SELECT pg_is_in_recovery()", row -> row.getBoolean(1));
        long now = session.one("SELECT (extract(epoch FROM now()) * 1000000)::bigint", row -> row.getLong(1));
        return new ServerSnapshot(
                ServerHistory.read(session.jdbc()),
                standby,
                startedAt(),
                now,
                slot,
                registry.read(session, slotName),
                hasDecoded(slotName),
                registry.isRecordable());
    }

    Optional<Slot> slot(String name) throws SQLException {
        return session
                .list(SLOT, row -> new Slot(row.getLong(1), row.getBoolean(3), row.getBoolean(2), row.getLong(4)), name)
                .stream()
                .findFirst();
    }

    /** Waits briefly for the previous reader's WAL sender to exit. */
    Optional<Slot> releasedSlot(String name) throws SQLException {
        long since = System.nanoTime();
        Optional<Slot> slot = slot(name);
        while (slot.filter(Slot::active).isPresent() && System.nanoTime() - since < RELEASE.toNanos()) {
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            slot = slot(name);
        }
        return slot;
    }

    /** Whether a connector is streaming the slot, as opposed to a session that only advances or checks it. */
    boolean isStreaming(String slot) throws SQLException {
        return session.ifAllowed(
                        "SELECT FROM pg_replication_slots JOIN pg_stat_replication ON pid = active_pid"
                                + " WHERE slot_name = ? AND application_name <> ?",
                        row -> true,
                        slot,
                        Session.NAME)
                .isPresent();
    }

    String startedAt() throws SQLException {
        return session.ifAllowed("SELECT extract(epoch FROM pg_postmaster_start_time())::text", row -> row.getString(1))
                .orElse("");
    }

    /**
     * Whether this role has opened a replication connection since the given time, in epoch microseconds. That connection survives
     * an error that releases the slot.
     */
    boolean hasWalSenderSince(long micros) throws SQLException {
        return session.ifAllowed("""
                SELECT EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'walsender' AND usename = session_user
                    AND extract(epoch FROM backend_start) * 1000000 > ?)""", row -> row.getBoolean(1), micros).orElse(false);
    }

    private boolean hasDecoded(String slot) throws SQLException {
        return session.ifAllowed(
                        "SELECT total_txns > 0 FROM pg_stat_replication_slots WHERE slot_name = ?",
                        row -> row.getBoolean(1),
                        slot)
                .orElse(false);
    }
}
