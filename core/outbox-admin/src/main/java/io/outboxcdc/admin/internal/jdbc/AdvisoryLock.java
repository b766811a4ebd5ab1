package io.outboxcdc.admin.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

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

    /** Locks until the session ends. Waits briefly, because the session of a killed run can linger. */
    public void acquire(Connection connection) throws SQLException, InterruptedException {
        long deadline = System.nanoTime() + Duration.ofSeconds(15).toNanos();
        while (!tryAcquire(connection)) {
            if (System.nanoTime() > deadline) {
                throw new SQLException("Another " + name + " is running. Wait for it to finish.");
            }
            Thread.sleep(200);
        }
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
        return Sql.hasRows(
                connection,
                "SELECT FROM pg_locks WHERE locktype = 'advisory' AND granted AND (classid::bigint << 32 | objid::bigint) = hashtextextended(?, 0)",
                name);
    }
}
