package io.outboxcdc.relay.database;

import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/**
 * Whether a shard sleeps until a writer calls. Calls are dear, because PostgreSQL lets transactions that notify commit only one
 * after the other; so writers call a shard only when it sleeps. A sleeping shard has an advisory lock in which they take a
 * share, see {@code sql/65_polling.sql}. Not thread-safe.
 */
public final class Sleep {

    private final Connection connection;
    private final TableName table;
    private final int shard;
    private boolean asleep;

    /** Awake. The connection is to be the shard's own, in auto-commit mode: the lock ends with it. */
    public Sleep(Connection connection, TableName table, int shard) {
        this.connection = connection;
        this.table = table;
        this.shard = shard;
    }

    /**
     * Has the server end the session when nothing was asked for so long: a process that is frozen, or whose machine is gone,
     * would hold the lock for hours, and each writer would call in vain.
     */
    public void endWhenSilentFor(Duration silence) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET idle_session_timeout = " + silence.toMillis());
        }
    }

    /** Whether writers call. */
    public boolean isAsleep() {
        return asleep;
    }

    /**
     * Falls asleep, unless a writer has a transaction open that it began while the shard was awake: it would not call. What
     * others have committed until now has to be looked for once more.
     */
    public boolean begin() throws SQLException {
        asleep = ask("SELECT pg_try_advisory_lock(hashtext(?), ?)");
        return asleep;
    }

    /** Wakes up. Without effect when it is awake. */
    public void end() throws SQLException {
        if (asleep) {
            ask("SELECT pg_advisory_unlock(hashtext(?), ?)");
            asleep = false;
        }
    }

    private boolean ask(String question) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(question)) {
            statement.setString(1, table.relayLockKey());
            statement.setInt(2, shard);
            try (ResultSet row = statement.executeQuery()) {
                return row.next() && row.getBoolean(1);
            }
        }
    }
}
