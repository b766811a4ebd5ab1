package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.stack.PostgresAddress;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

import static org.awaitility.Awaitility.await;

/** A primary and an asynchronous standby, behind one address. */
interface DatabaseCluster extends AutoCloseable {

    Duration SOON = Duration.ofMinutes(2);

    /** Leads to the current primary, as superuser. */
    PostgresAddress address();

    PostgresAddress standby();

    /** Returns when the standby streams and has a usable copy of the slot. */
    void prepareStandby() throws Exception;

    /** Shuts the primary down and promotes the standby. The former primary becomes the standby. */
    void switchOver() throws Exception;

    /** Kills the primary, and returns when the standby accepts writes. */
    void failOver() throws Exception;

    @Override
    void close() throws IOException;

    /** The standby receives no WAL from now on. */
    default void freezeReplication() throws Exception {
        String sender =
                query(address(), "SELECT active_pid FROM pg_replication_slots WHERE slot_type = 'physical' AND active");
        Shell.run("kill -STOP " + Long.parseLong(sender), Map.of());
    }

    /** The first value of the result; empty text without a row. */
    static String query(PostgresAddress server, String sql) throws SQLException {
        try (Connection connection = server.connect()) {
            return Sql.first(connection, sql, row -> String.valueOf(row.getString(1)))
                    .orElse("");
        }
    }

    static void awaitTrue(PostgresAddress server, String sql) {
        await(sql)
                .atMost(SOON)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(SQLException.class)
                .until(() -> query(server, sql).equals("t"));
    }
}
