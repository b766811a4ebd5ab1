package io.outboxcdc.health.read;

import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import org.postgresql.PGConnection;
import org.postgresql.jdbc.AutoSave;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A read-only connection with short timeouts. Connection poolers refuse or drop startup options, and session settings would leak
 * to their other clients, so behind a pooler each read is a transaction with local settings.
 */
record MonitorSession(Connection connection, boolean pooled) {
    private static final String TIMEOUT_SECONDS = "3";

    /** With row_security off, a policy causes an error instead of hiding rows. Compiling a catalog query takes longer than running it. */
    private static final List<String> SETTINGS = List.of(
            "statement_timeout=2000",
            "lock_timeout=500",
            "search_path=pg_catalog,public",
            "row_security=off",
            "jit=off");

    /** Also false if the URL has startup options of its own, which replace these. */
    private static final String HAS_SETTINGS =
            "current_setting('row_security') = 'off' AND current_setting('lock_timeout') = '500ms'";

    static MonitorSession open(String jdbcUrl, DatabaseTarget target) throws SQLException {
        Connection connection = connect(jdbcUrl, target);
        try {
            boolean pooled = !Sql.isTrue(connection, HAS_SETTINGS);
            if (pooled) {
                // The next transaction may run on a server connection that lacks the prepared statement.
                connection.unwrap(PGConnection.class).setPrepareThreshold(0);
            } else {
                // As a startup option, this would make the driver take every server for a standby.
                Sql.execute(connection, "SET default_transaction_read_only = on");
            }
            return new MonitorSession(connection, pooled);
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    <T> T read(ReconnectingSession.Query<T> query) throws SQLException {
        if (!pooled) {
            return query.on(connection);
        }
        PGConnection driver = connection.unwrap(PGConnection.class);
        return SqlTransactions.rolledBack(connection, () -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute("SET TRANSACTION ISOLATION LEVEL READ COMMITTED, READ ONLY; SET LOCAL "
                        + String.join("; SET LOCAL ", SETTINGS));
                // A refused optional query must not abort the rest.
                driver.setAutosave(AutoSave.ALWAYS);
                return query.on(connection);
            } finally {
                driver.setAutosave(AutoSave.NEVER);
            }
        });
    }

    private static Connection connect(String jdbcUrl, DatabaseTarget target) throws SQLException {
        Map<String, String> properties = new HashMap<>();
        properties.put("user", target.user());
        if (!target.password().isEmpty()) {
            properties.put("password", target.password());
        }
        properties.put("ApplicationName", PostgresReader.APPLICATION_NAME);
        properties.put("loginTimeout", TIMEOUT_SECONDS);
        properties.put("connectTimeout", TIMEOUT_SECONDS);
        properties.put("socketTimeout", TIMEOUT_SECONDS);
        properties.put("tcpKeepAlive", "true");
        properties.put("options", "-c " + String.join(" -c ", SETTINGS));
        try {
            return DatabaseAddress.open(jdbcUrl, properties);
        } catch (SQLException e) {
            if (!String.valueOf(e.getMessage()).contains("unsupported startup parameter")) {
                throw e;
            }
            properties.remove("options");
            return DatabaseAddress.open(jdbcUrl, properties);
        }
    }
}
