package io.outboxcdc.relay.database;

import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * The advisory lock by which an idle (sleeping) shard asks writers to notify it. PostgreSQL serializes the commits of
 * transactions that use NOTIFY, so a writer notifies only if it cannot take this lock in shared mode. See {@code
 * sql/65_polling.sql}. Not thread-safe.
 */
public final class IdleLock {

    private final Connection connection;
    private final TableName table;
    private final int shard;
    private Duration timeout = Duration.ZERO;
    private boolean asleep;

    /** Starts awake. The connection must be the shard's own and in auto-commit mode; closing it releases the lock. */
    public IdleLock(Connection connection, TableName table, int shard) {
        this.connection = connection;
        this.table = table;
        this.shard = shard;
    }

    /**
     * Makes the server close the session if it is idle for this long while it holds the lock. A frozen or unreachable relay would
     * otherwise hold the lock for hours, and every writer would pay for a useless NOTIFY.
     */
    public void setIdleTimeout(Duration timeout) throws SQLException {
        this.timeout = timeout;
        Jdbc.execute(connection, "SET idle_session_timeout = 0");
    }

    /** Whether the lock is held, so that writers notify. */
    public boolean isAsleep() {
        return asleep;
    }

    /**
     * Tries to take the lock. That fails while a writer that saw the shard awake, and so will not notify, has an open
     * transaction. After a success, poll once more for events that were committed just before.
     */
    public boolean begin() throws SQLException {
        asleep = callLockFunction("""
                SELECT locked, set_config('idle_session_timeout', CASE WHEN locked THEN '%s' ELSE '0' END, false)
                FROM pg_try_advisory_lock(hashtext(?), ?) AS locked""".formatted(timeout.toMillis()));
        return asleep;
    }

    /** Releases the lock if it is held. */
    public void end() throws SQLException {
        if (asleep) {
            callLockFunction(
                    "SELECT pg_advisory_unlock(hashtext(?), ?), set_config('idle_session_timeout', '0', false)");
            asleep = false;
        }
    }

    private boolean callLockFunction(String sql) throws SQLException {
        return Jdbc.list(connection, sql, row -> row.getBoolean(1), table.relayLockKey(), shard)
                .contains(true);
    }
}
