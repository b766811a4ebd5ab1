package io.outboxcdc.relay.database;

import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.Poolers;
import io.outboxcdc.sql.internal.task.store.RowSecurity;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;

/**
 * The connection settings and the outbox table.
 *
 * @param url {@code jdbc:postgresql:...}, without a password
 */
public record Database(String url, String user, String password, TableName table) {

    private static final String CONNECT_SECONDS = "10";

    /** Without a socket timeout, a worker would wait forever for an unresponsive server. */
    private static final String SOCKET_TIMEOUT_SECONDS = "60";

    /** Opens a connection in auto-commit mode. */
    public Connection connect() throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("user", user);
        properties.setProperty("password", password);
        properties.setProperty("ApplicationName", "polling-relay");
        properties.setProperty("connectTimeout", CONNECT_SECONDS);
        properties.setProperty("socketTimeout", SOCKET_TIMEOUT_SECONDS);
        properties.setProperty("tcpKeepAlive", "true");
        // A lagging standby would show published events as unpublished.
        properties.setProperty("targetServerType", "primary");
        Connection connection = DriverManager.getConnection(url, properties);
        try (Statement statement = connection.createStatement()) {
            Poolers.requireOwnSession(connection, () -> DriverManager.getConnection(url, properties));
            // The number of unpublished rows changes too quickly for the planner's statistics.
            statement.execute("SET enable_seqscan = off; SET plan_cache_mode = force_custom_plan");
            // Wrong estimates can also trigger JIT compilation, which takes longer than the query.
            statement.execute("SET jit = off");
            // Lease renewal and batch marking update the same rows, so stricter isolation would fail one of them.
            statement.execute("SET default_transaction_isolation = 'read committed'");
            // Marking a batch locks the shard's row. A long wait for an event's row lock would let the lease expire.
            statement.execute("SET lock_timeout = '3s'");
            // If a crash lost the update of published_at, the event would be published twice.
            statement.execute("SELECT set_config('synchronous_commit', 'on', false)"
                    + " WHERE current_setting('synchronous_commit') = 'off'");
            requireAllRows(connection);
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
        return connection;
    }

    /** Fails if row-level security can hide events from the relay, which would then report that none are pending. */
    public void requireAllRows(Connection connection) throws SQLException {
        RowSecurity.requireAllRows(connection, table, RowSecurity.Tables.FOR_RELAY);
    }

    @Override
    public String toString() {
        return url;
    }
}
