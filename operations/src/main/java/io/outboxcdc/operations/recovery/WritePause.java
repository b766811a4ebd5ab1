package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.slot.SlotStream;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Locks writers out at the end of a replay, and limits how long they wait. A watchdog ends the replay's session when the lock is
 * held too long, or a writer waits too long for one of its rows. Server-side timeouts cover a client that hangs with the lock.
 */
final class WritePause implements AutoCloseable {
    private static final Set<String> LOCK_CONFLICTS = Set.of("55P03", "40P01");
    private static final long POLL_MILLIS = 100;

    /** Less than the default {@code deadlock_timeout}, so that the replay gives way before a writer is aborted. */
    private static final long MULTI_TABLE_LOCK_MILLIS = 500;

    /**
     * Whether a writer has waited too long for the replay. Vacuum, concurrent index builds and the creation of a slot hold only
     * weak table locks, and may wait.
     */
    private static final String WRITER_IS_OVERDUE = """
            SELECT EXISTS (SELECT FROM pg_locks AS waiting
                WHERE CASE WHEN waitstart < clock_timestamp() - ?::interval THEN ?::int = ANY (pg_blocking_pids(pid)) END
                    AND EXISTS (SELECT FROM pg_locks WHERE pid = waiting.pid AND locktype = 'relation'
                        AND mode NOT IN ('AccessShareLock', 'ShareUpdateExclusiveLock')))""";

    private final Connection connection;
    private final Connection control;
    private final SlotStream stream;
    private final List<String> locks;
    private final Duration limit;
    private final String pid;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile OptionalLong lockedSince = OptionalLong.empty();
    private volatile boolean exceeded;

    private WritePause(Connection connection, Connection control, SlotStream stream, List<String> locks, Duration limit)
            throws SQLException {
        this.connection = connection;
        this.control = control;
        this.stream = stream;
        this.locks = locks;
        this.limit = limit;
        this.pid = Sql.text(connection, "SELECT pg_backend_pid()");
    }

    /** Starts watching the transaction of {@code connection} from {@code control}. {@code locks} are LOCK statements. */
    static WritePause watch(
            Connection connection, Connection control, SlotStream stream, List<String> locks, Duration limit)
            throws SQLException {
        WritePause pause = new WritePause(connection, control, stream, locks, limit);
        Thread.ofPlatform().daemon().name("write-pause-watchdog").start(pause::enforceLimit);
        return pause;
    }

    /** Waits for the current writers, which shows that the lock is available before any work is done. */
    boolean tryLockAndRelease() throws SQLException {
        Savepoint before = connection.setSavepoint();
        boolean locked = tryLock();
        release(before);
        return locked;
    }

    /** Locks until the transaction ends. New writers queue while this waits, so the wait counts towards the limit. */
    boolean tryLock() throws SQLException {
        long wait = locks.size() == 1
                ? limit.toMillis() / 2
                : Math.min(limit.toMillis() / 2 / locks.size(), MULTI_TABLE_LOCK_MILLIS);
        Savepoint before = connection.setSavepoint();
        try {
            Sql.execute(
                    connection,
                    "SET LOCAL lock_timeout = %1$s; SET LOCAL statement_timeout = %2$s; SET LOCAL idle_in_transaction_session_timeout = %2$s"
                            .formatted(Math.max(1, wait), limit.toMillis()));
            lockedSince = OptionalLong.of(System.nanoTime());
            Sql.execute(connection, String.join("; ", locks));
            connection.releaseSavepoint(before);
            return true;
        } catch (SQLException e) {
            if (!LOCK_CONFLICTS.contains(String.valueOf(e.getSQLState()))) {
                throw e;
            }
            release(before);
            return false;
        }
    }

    /** Names the limit if it caused the failure. */
    SQLException explain(SQLException failure) {
        return exceeded || isOverdue()
                ? new SQLException(
                        "the replay was rolled back, because it would block writers for more than " + limit.toSeconds()
                                + " s. Raise --max-write-pause, or retry under less load.",
                        failure)
                : failure;
    }

    @Override
    public void close() {
        closed.countDown();
    }

    private void release(Savepoint before) throws SQLException {
        connection.rollback(before);
        connection.releaseSavepoint(before);
        lockedSince = OptionalLong.empty();
    }

    private boolean isOverdue() {
        return lockedSince.stream()
                .anyMatch(since -> System.nanoTime() - since > deadline().toNanos());
    }

    /** The time at which to abort. It precedes the limit, which leaves time to notice and to roll back. */
    private Duration deadline() {
        return limit.minusMillis(2 * POLL_MILLIS);
    }

    private void enforceLimit() {
        try {
            while (!exceeded && !closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                exceeded = isOverdue()
                        || Sql.isTrue(control, WRITER_IS_OVERDUE, deadline().toMillis() + " ms", pid);
            }
            if (closed.getCount() > 0) {
                Sql.execute(control, "SELECT pg_terminate_backend(?::int)", pid);
                abort();
            }
        } catch (SQLException | InterruptedException e) {
            // The limit can no longer be enforced, or the server is gone and the replay would wait for it forever.
            abort();
        }
    }

    private void abort() {
        try {
            if (closed.getCount() > 0) {
                connection.abort(Runnable::run);
                stream.abort();
            }
        } catch (SQLException e) {
            throw new IllegalStateException("Cannot abort the replay's connections", e);
        }
    }
}
