package io.outboxcdc.relay.database;

import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.RowSecurity;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;

/**
 * Where the outbox is.
 *
 * @param url {@code jdbc:postgresql:...}, without a password
 */
public record Database(String url, String user, String password, TableName table) {

    private static final String CONNECT_SECONDS = "10";

    /** A server that does not answer for so long is given up, else a worker would wait for ever. */
    private static final String ANSWER_SECONDS = "60";

    /** A connection in auto-commit mode. */
    public Connection connect() throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("user", user);
        properties.setProperty("password", password);
        properties.setProperty("ApplicationName", "polling-relay");
        properties.setProperty("connectTimeout", CONNECT_SECONDS);
        properties.setProperty("socketTimeout", ANSWER_SECONDS);
        properties.setProperty("tcpKeepAlive", "true");
        // A standby may still hold events for unpublished that the primary has marked.
        properties.setProperty("targetServerType", "primary");
        Connection connection = DriverManager.getConnection(url, properties);
        try (Statement statement = connection.createStatement()) {
            // The table is empty of unpublished rows at one moment and full of them at the next, so statistics mislead.
            statement.execute("SET enable_seqscan = off; SET plan_cache_mode = force_custom_plan");
            // The same estimates can make PostgreSQL compile a query, which takes longer than running it.
            statement.execute("SET jit = off");
            // Leases are prolonged while batches are marked, in the same rows: serializable, one of the two would fail.
            statement.execute("SET default_transaction_isolation = 'read committed'");
            // A row that somebody else has locked must not cost the shard's lease, whose row is locked meanwhile.
            statement.execute("SET lock_timeout = '3s'");
            // A mark that a crash takes back would be an event that is published twice.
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
        RowSecurity.requireAllRows(connection, table.schema(), table.table(), RowSecurity.RELAY_TABLES);
    }

    @Override
    public String toString() {
        return url;
    }
}
