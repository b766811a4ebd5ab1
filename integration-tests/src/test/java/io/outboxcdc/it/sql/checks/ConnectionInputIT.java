package io.outboxcdc.it.sql.checks;

import io.outboxcdc.health.read.PostgresReader;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.PgBouncer;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.relay.database.Database;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The ways in which users reach their database: libpq settings, several hosts, and a pooler. */
class ConnectionInputIT extends EachPostgresVersion {
    @TempDir
    private Path folder;

    @Test
    void theCliAcceptsEveryFormOfAddress() throws Exception {
        database.apply();
        String server = "127.0.0.1:" + database.port();
        String name = database.name();

        for (Map<String, String> environment : List.of(
                Map.of("JDBC_URL", "postgres://postgres@" + server + "/" + name + "?connect_timeout=9"),
                Map.of(
                        "JDBC_URL",
                        "jdbc:postgresql://" + server + "," + server + "/" + name + "?tcpKeepAlive=true",
                        "PGUSER",
                        "postgres"),
                Map.of(
                        "PGHOST",
                        "127.0.0.1",
                        "PGPORT",
                        "" + database.port(),
                        "PGDATABASE",
                        name,
                        "PGUSER",
                        "postgres"))) {
            for (String command : List.of("maintain", "slot drop outbox --without-connector")) {
                CommandResult result = Outboxctl.run(environment, command.split(" "));

                assertThat(result.exitCode())
                        .as("%s with %s: %s", command, environment, result.text())
                        .isZero();
            }
        }
    }

    @Test
    void theMonitorRefusesAServerThatFailsTheEnvironmentsTlsMode() throws Exception {
        database.apply();
        Map<String, String> entries = Map.of(
                "databases",
                "shop",
                "database.shop.jdbc.url",
                "jdbc:postgresql://127.0.0.1:" + database.port() + "/" + database.name());
        for (String mode : List.of("prefer", "verify-full")) {
            ConfigurationFile file = ConfigurationFile.of("test", entries, Map.of("PGSSLMODE", mode));
            try (PostgresReader reader = new PostgresReader(
                    ConfigurationReader.read(file, Set.of()).databases().get(0))) {
                assertThat(reader.read().value().isPresent()).as(mode).isEqualTo(mode.equals("prefer"));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"transaction,extra_float_digits", "transaction,options", "session,extra_float_digits"})
    @RequiresProgram("pgbouncer")
    @Tag("full")
    void theMonitorReadsThroughPgBouncerAndLeavesNoSessionState(String mode, String ignored) throws Exception {
        database.apply();
        int port = freePort();
        String url = "jdbc:postgresql://127.0.0.1:" + port + "/" + database.name();
        Process pooler = startPgBouncer(port, "outbox_monitor", mode, ignored);
        try {
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> !sessionState(url).isEmpty());
            String before = sessionState(url);
            ConfigurationFile file = ConfigurationFile.of("test", Map.of(), Map.of("JDBC_URL", url));

            try (PostgresReader reader = new PostgresReader(
                            ConfigurationReader.read(file, Set.of()).databases().get(0));
                    Connection blocker = database.connect();
                    Statement lock = blocker.createStatement()) {
                // Makes the optional table size query fail on its lock timeout.
                lock.execute("BEGIN; LOCK TABLE outbox");
                assertThat(reader.read().reason()).isEmpty();
                lock.execute("ROLLBACK");
                // More samples than the driver's threshold for preparing a statement.
                for (int sample = 0; sample < 7; sample++) {
                    assertThat(reader.read().value().orElseThrow().slots()).hasSize(1);
                }
                reader.emitHeartbeat();
            }

            assertThat(sessionState(url)).isEqualTo(before);
        } finally {
            pooler.destroy();
            pooler.waitFor();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"transaction", "session"})
    @RequiresProgram("pgbouncer")
    @Tag("full")
    void installationAndMaintenanceWorkThroughPgBouncerAndLeaveNoSessionState(String mode) throws Exception {
        int port = freePort();
        String url = "jdbc:postgresql://127.0.0.1:" + port + "/" + database.name();
        Process pooler = startPgBouncer(port, "postgres", mode, "extra_float_digits");
        try {
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> !sessionState(url).isEmpty());
            String before = sessionState(url);

            for (String command :
                    List.of("schema apply --set partition_by=day", "schema apply", "schema status", "maintain")) {
                if (command.equals("maintain")) {
                    database.run(Upkeep.WITHOUT_AUDIT);
                    new Upkeep(database).pastPartition(400);
                }
                CommandResult result = Outboxctl.run(Map.of("JDBC_URL", url + "?user=postgres"), command.split(" "));

                assertThat(result.exitCode())
                        .as("%s: %s", command, result.text())
                        .isZero();
                assertThat(sessionState(url)).as(command).isEqualTo(before);
            }
            assertThat(database.query("SELECT partition_name FROM outbox_partition WHERE sealed_at IS NOT NULL"))
                    .containsExactly("outbox_past_400");
        } finally {
            pooler.destroy();
            pooler.waitFor();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"transaction", "session"})
    @RequiresProgram("pgbouncer")
    @Tag("full")
    void theRelayAndTheRepairsRefuseOnlyATransactionPooler(String mode) throws Exception {
        database.apply();
        int port = freePort();
        String url = "jdbc:postgresql://127.0.0.1:" + port + "/" + database.name();
        Process pooler = startPgBouncer(port, "postgres", mode, "extra_float_digits");
        try {
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> !sessionState(url).isEmpty());
            String before = sessionState(url);
            Database relay = new Database(url, "postgres", "", TableName.OUTBOX);

            CommandResult replay =
                    Outboxctl.run(Map.of("JDBC_URL", url + "?user=postgres"), "replay", "--since=1h", "--dry-run");
            assertThat(replay.text().contains("pool_mode=session"))
                    .as(replay.text())
                    .isEqualTo(mode.equals("transaction"));
            assertThat(replay.exitCode() == 1).isEqualTo(mode.equals("transaction"));

            if (mode.equals("session")) {
                relay.connect().close();
            } else {
                assertThatThrownBy(relay::connect).hasMessageContaining("pool_mode=session");
            }

            assertThat(sessionState(url)).isEqualTo(before);
        } finally {
            pooler.destroy();
            pooler.waitFor();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "target_session_attrs=read-write, true",
        "targetServerType=primary, true",
        "target_session_attrs=prefer-standby, true",
        "target_session_attrs=standby, false",
        "options=-c%20row_security%3Doff&target_session_attrs=primary, true"
    })
    void theMonitorConnectsToTheKindOfServerThatIsAskedFor(String query, boolean connects) throws Exception {
        assertThat(monitorFailure("postgres", query).isEmpty()).isEqualTo(connects);
    }

    @Test
    void aLoginWithoutPgMonitorIsGivenOnlyTheGrantThatItNeeds() throws Exception {
        database.run("CREATE ROLE plain_login LOGIN");
        try {
            String failure = monitorFailure("plain_login", "").orElseThrow();
            assertThat(failure).doesNotContain("schema apply");

            database.run(failure.substring(failure.indexOf("GRANT")));

            assertThat(monitorFailure("plain_login", "")).isEmpty();
        } finally {
            database.run("DROP ROLE plain_login");
        }
    }

    @Test
    @Tag("full")
    void aSettingThatTheDriverIgnoresIsNamedOnce() throws Exception {
        assertThat(TestMonitors.once(folder, 0, "--check", "--jdbc-url", uri("postgres", "sslcrl=revoked")))
                .containsOnlyOnce("sslcrl");
    }

    private String uri(String user, String query) {
        return "postgres://%s@127.0.0.1:%d/%s?%s".formatted(user, database.port(), database.name(), query);
    }

    private Optional<String> monitorFailure(String user, String query) throws ConfigurationException {
        ConfigurationFile file = ConfigurationFile.of("test", Map.of(), Map.of("JDBC_URL", uri(user, query)));
        try (PostgresReader reader = new PostgresReader(
                ConfigurationReader.read(file, Set.of()).databases().get(0))) {
            return reader.read().reason();
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0)) {
            return free.getLocalPort();
        }
    }

    private Process startPgBouncer(int port, String role, String mode, String ignored) throws IOException {
        return PgBouncer.start(
                folder, port, "* = host=127.0.0.1 port=" + database.port() + " user=" + role, mode, ignored);
    }

    private static String sessionState(String url) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url, "outbox_monitor", "");
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        "SELECT (pg_backend_pid(), current_setting('statement_timeout'), current_setting('search_path'),"
                                + " current_setting('transaction_read_only'), (SELECT count(*) FROM pg_prepared_statements),"
                                + " (SELECT string_agg(name, ',') FROM pg_settings WHERE source = 'session' AND name <> 'transaction_isolation'),"
                                + " nullif(current_setting('outbox_script.path', true), ''),"
                                + " (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()))::text")) {
            row.next();
            return row.getString(1);
        }
    }
}
