package io.outboxcdc.operations.slot;

import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

/** Overrides the server's and the role's session defaults, so that none of them changes the outcome of a recovery. */
public final class RecoverySession {
    /**
     * Commits are flushed but wait for no standby, which may be the very fault. The keepalives release the locks of a host that has
     * died. The last two speed up work on large temporary tables. Settings that this server version lacks are skipped.
     */
    private static final String SETTINGS = """
            SELECT set_config(name, value, false) FROM pg_settings JOIN (VALUES
                ('synchronous_commit', 'local'), ('default_transaction_isolation', 'read committed'), ('jit', 'off'),
                ('statement_timeout', '0'), ('lock_timeout', '0'), ('transaction_timeout', '0'), ('wal_sender_timeout', '0'),
                ('idle_in_transaction_session_timeout', '0'), ('idle_session_timeout', '0'), ('extra_float_digits', '3'),
                ('tcp_keepalives_idle', '20'), ('tcp_keepalives_interval', '5'), ('tcp_keepalives_count', '4'), ('row_security', 'off'),
                ('work_mem', '64MB'), ('default_statistics_target', '20'))
                AS wanted (name, value) USING (name)""";

    /** A queue's rows are updated in random order. A pooler's session refuses this setting once it has used a temporary table. */
    private static final String TEMP_BUFFERS =
            "DO $$ BEGIN SET temp_buffers = '64MB'; EXCEPTION WHEN invalid_parameter_value THEN NULL; END $$";

    private RecoverySession() {}

    /** Opens a connection that fails if the server does not answer a statement in time. */
    public static Connection open(DatabaseAddress address, Duration timeout) throws SQLException {
        return configureOrClose(address.connectWithOwnSession(), timeout);
    }

    public static Connection openReplication(DatabaseAddress address, Duration timeout) throws SQLException {
        String url = address.jdbcUrl() + "&replication=database&preferQueryMode=simple&assumeMinServerVersion=14";
        return configureOrClose(DatabaseAddress.open(url, Map.of()), timeout);
    }

    public static void configure(Connection connection) throws SQLException {
        Sql.execute(connection, SETTINGS);
    }

    /** Zero disables the timeout. */
    public static void setTimeout(Connection connection, Duration timeout) throws SQLException {
        connection.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
    }

    private static Connection configureOrClose(Connection connection, Duration timeout) throws SQLException {
        try {
            setTimeout(connection, timeout);
            configure(connection);
            Sql.execute(connection, TEMP_BUFFERS);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }
}
