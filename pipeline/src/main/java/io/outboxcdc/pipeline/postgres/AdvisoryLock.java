package io.outboxcdc.pipeline.postgres;

import io.outboxcdc.pipeline.Poll;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** The locks that keep two runs of an operation apart. Released versions use the same names. */
public record AdvisoryLock(String name) {

    /** A recovery's lock is named with this prefix and the slot's name. The monitor recognizes a running recovery by this lock. */
    public static final String SLOT_RECOVERY_PREFIX = "outboxctl slot recover ";

    public static final AdvisoryLock SLOT_REPLAY = new AdvisoryLock("outboxctl slot replay");
    public static final AdvisoryLock REPLAY = new AdvisoryLock("outboxctl replay");
    public static final AdvisoryLock DEAD_LETTERS = new AdvisoryLock("outboxctl deadletters");

    public static AdvisoryLock slotRecovery(String slot) {
        return new AdvisoryLock(SLOT_RECOVERY_PREFIX + slot);
    }

    /** The instances of the recovery service share this lock while they watch the slot. It excludes nothing. */
    public static AdvisoryLock recoveryService(String slot) {
        return new AdvisoryLock("outboxctl slot watch " + slot);
    }

    /** The monitors share this lock while they watch the slot as their own. It excludes nothing. */
    public static AdvisoryLock monitor(String slot) {
        return new AdvisoryLock("slot-monitor " + slot);
    }

    /** Those of the locks that any session holds, read in one query. */
    public static List<AdvisoryLock> held(Connection connection, List<AdvisoryLock> locks) throws SQLException {
        Object names = locks.stream().map(AdvisoryLock::name).toArray(String[]::new);
        return Sql.list(connection, """
                SELECT name FROM unnest(?::text[]) name WHERE hashtextextended(name, 0) IN (
                    SELECT classid::bigint << 32 | objid::bigint FROM pg_locks WHERE locktype = 'advisory' AND granted)""", row -> new AdvisoryLock(row.getString(1)), names);
    }

    /** Shares the lock until the session ends. */
    public void share(Connection connection) throws SQLException {
        Sql.execute(connection, "SELECT pg_advisory_lock_shared(hashtextextended(?, 0))", name);
    }

    /** Locks until the session ends. Waits briefly, because the session of a killed run can linger. */
    public void acquire(Connection connection) throws SQLException, InterruptedException {
        if (!tryAcquire(connection, Duration.ofSeconds(15))) {
            throw new SQLException("Another " + name + " is running. Wait for it to finish.");
        }
    }

    /** Returns whether the lock became free in time. */
    public boolean tryAcquire(Connection connection, Duration atMost) throws SQLException, InterruptedException {
        return Poll.until(() -> tryAcquire(connection), acquired -> acquired, atMost, Duration.ofMillis(200));
    }

    public boolean tryAcquire(Connection connection) throws SQLException {
        return Sql.isTrue(connection, "SELECT pg_try_advisory_lock(hashtextextended(?, 0))", name);
    }

    /** Waits without a limit, and locks until the transaction ends. */
    public void acquireForTransaction(Connection connection) throws SQLException {
        Sql.execute(connection, "SELECT pg_advisory_xact_lock(hashtextextended(?, 0))", name);
    }

    /** Whether any session holds it. */
    public boolean isHeld(Connection connection) throws SQLException {
        return !held(connection, List.of(this)).isEmpty();
    }
}
