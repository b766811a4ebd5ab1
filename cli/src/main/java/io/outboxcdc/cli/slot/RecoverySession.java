package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.tables.Sql;
import io.outboxcdc.stack.PostgresAddress;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;

/** Overrides the server's and the role's session defaults, so that none of them changes the outcome of a recovery. */
final class RecoverySession {
    /**
     * Commits are flushed but wait for no standby, which may be the very fault. The keepalives release the locks of a host that has
     * died. Settings that this server version lacks are skipped.
     */
    private static final String SETTINGS = """
            SELECT set_config(name, value, false) FROM pg_settings JOIN (VALUES
                ('synchronous_commit', 'local'), ('default_transaction_isolation', 'read committed'), ('jit', 'off'),
                ('statement_timeout', '0'), ('lock_timeout', '0'), ('transaction_timeout', '0'), ('wal_sender_timeout', '0'),
                ('idle_in_transaction_session_timeout', '0'), ('idle_session_timeout', '0'), ('extra_float_digits', '3'),
                ('tcp_keepalives_idle', '20'), ('tcp_keepalives_interval', '5'), ('tcp_keepalives_count', '4'))
                AS wanted (name, value) USING (name)""";

    private RecoverySession() {}

    /** Opens a connection that fails if the server does not answer a statement in time. */
    static Connection open(PostgresAddress address, Duration timeout) throws SQLException {
        return configureOrClose(address.connect(), timeout);
    }

    static Connection openReplication(PostgresAddress address, Duration timeout) throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("loginTimeout", "10");
        String url = address.jdbcUrl() + "&replication=database&preferQueryMode=simple&assumeMinServerVersion=14";
        return configureOrClose(DriverManager.getConnection(url, properties), timeout);
    }

    static void configure(Connection connection) throws SQLException {
        Sql.execute(connection, SETTINGS);
    }

    /** Zero disables the timeout. */
    static void setTimeout(Connection connection, Duration timeout) throws SQLException {
        connection.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
    }

    private static Connection configureOrClose(Connection connection, Duration timeout) throws SQLException {
        try {
            setTimeout(connection, timeout);
            configure(connection);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }
}
