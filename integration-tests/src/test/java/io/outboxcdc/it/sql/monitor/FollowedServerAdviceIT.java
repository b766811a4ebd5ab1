package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.PrintedAdvice;
import io.outboxcdc.it.fixture.ServerDoctor;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.EmbeddedServer;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.LimitAdvice;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.sql.fixture.PostgresVersion.PG18;
import static io.outboxcdc.it.sql.monitor.WalIncident.SLOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Obeys the advice that changes a whole server or another client's slot. Standbys and other slots must keep working. */
@Tag("full")
class FollowedServerAdviceIT {

    private static final Map<String, String> OF_STANDBY = Map.of("max_prepared_transactions", "2");

    @TempDir
    Path folder;

    @Test
    void aStandbyStreamsAfterItsLostSlotIsRecreated() throws Exception {
        recreateTheSlotOfAStandby(PG18, false);
    }

    @Test
    void anUnreadSlotPagesBeforeItsIdleTimeoutAndTheAdviceEndsThat() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PG18)) {
            incident.set("idle_replication_slot_timeout", "9min");
            incident.createSlot();
            incident.watch();

            String advice = incident.awaitAlert("OutboxSlotLostSoon", "idle_replication_slot_timeout");
            assertThat(TestMonitors.detail(incident.monitor.url())
                            .at("/slots/0/eta_seconds")
                            .asDouble())
                    .isBetween(1.0, 540.0);
            incident.runStatementsOf(advice);

            await().atMost(SOON)
                    .until(() -> !TestMonitors.alerts(incident.monitor.url()).contains("OutboxSlotLostSoon"));
        }
    }

    /** Before PostgreSQL 18, a standby that has caught up from its archive can read its invalidated slot. */
    @ParameterizedTest
    @CsvSource({"PG15, false", "PG16, true", "PG17, false", "PG17, true", "PG18, true"})
    void recreateTheSlotOfAStandby(PostgresVersion version, boolean startedFirst) throws Exception {
        try (WalIncident incident = new WalIncident(folder, version)) {
            Path archive = Files.createDirectory(folder.resolve("archive"));
            incident.set("archive_command", "cp %p " + archive + "/%f");
            Path copy = copyAsStandby(incident, "restore_command = 'cp " + archive + "/%f %p'\n");
            loseSlot(incident);
            if (startedFirst) {
                startStandby(incident, version, copy);
                awaitReplay(incident);
                if (version != PG18) {
                    incident.awaitRow("pg_stat_replication WHERE flush_lsn IS NOT NULL");
                }
            }
            TestServer standby = incident.watched;
            incident.watched = incident.primary;
            incident.watch();
            String advice = incident.awaitAlert("OutboxSlotLost", SLOT);

            if (startedFirst) {
                standby.close();
                incident.awaitRow("pg_replication_slots WHERE NOT active");
            }
            incident.runStatementsOf(advice);
            startStandby(incident, version, copy);

            await().atMost(SOON)
                    .until(() -> incident.primary
                            .one("SELECT state FROM pg_stat_replication JOIN pg_replication_slots ON pid = active_pid")
                            .equals("streaming"));
            awaitNoAlert(incident);
            assertThat(advice).contains("Stop the standby").doesNotContain("outbox");
        }
    }

    @Test
    void droppingALostLogicalSlotLeavesTheOthers() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PG18)) {
            incident.createSlot();
            loseSlot(incident);
            incident.primary.run("SELECT pg_create_physical_replication_slot('other')");
            incident.watch();

            incident.runStatementsOf(incident.awaitAlert("OutboxSlotLost", SLOT));

            awaitNoAlert(incident);
            assertThat(incident.primary.one("SELECT string_agg(slot_name, ' ') FROM pg_replication_slots"))
                    .isEqualTo("other");
        }
    }

    @Test
    void theMonitorOfAStandbySendsTheOperatorToThePrimary() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PG18)) {
            install(incident, SqlScripts.bundled());
            incident.watchStandby();
            incident.watch("database.main.slots=outbox");

            assertThat(incident.awaitAlert("OutboxSlotMissing", "outbox"))
                    .contains("primary")
                    .doesNotContain("slot recover");
            assertThat(status(incident)).contains("MISSING", "primary").doesNotContain("slot recover");

            incident.watched = incident.primary;
            assertThat(status(incident)).doesNotContain("MISSING");
        }
    }

    @Test
    void aHigherLimitSavesAnUnreservedSlot() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PG18)) {
            incident.set("max_wal_size", "1GB");
            incident.set("max_slot_wal_keep_size", "16MB");
            incident.createSlot();
            incident.writeEvents();
            incident.watch();

            incident.runStatementsOf(incident.awaitAlert("OutboxSlotUnreserved", "ALTER SYSTEM"));

            incident.awaitRow("pg_replication_slots WHERE wal_status <> 'unreserved'");
            incident.primary.run("CHECKPOINT");
            assertThat(incident.primary.one("SELECT count(*) FROM pg_logical_slot_peek_binary_changes('" + SLOT
                            + "', NULL, NULL, 'proto_version', '1', 'publication_names', 'events')"
                            + " WHERE get_byte(data, 0) = ascii('I')"))
                    .isEqualTo("20000");
        }
    }

    @Test
    void theAdvisedLimitNamesTheSlotThatItCosts() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PG18)) {
            incident.createSlot();
            incident.primary.run(
                    "SELECT pg_logical_emit_message(true, 'batch', repeat('x', 1 << 20)) FROM generate_series(1, 70)",
                    "SELECT pg_create_logical_replication_slot('current', 'pgoutput')");
            incident.watch("database.main.wal.volume=100MB");
            String[] statements = LimitAdvice.of(incident.monitor).toArray(String[]::new);
            String warning = TestMonitors.detail(incident.monitor.url())
                    .at("/databases/0/preflight")
                    .toString();

            incident.primary.run(statements);

            awaitLoss(incident);
            assertThat(incident.primary.one("SELECT wal_status FROM pg_replication_slots WHERE slot_name = 'current'"))
                    .isNotEqualTo("lost");
            assertThat(warning).containsSubsequence(SLOT, "ALTER SYSTEM").doesNotContain("current");
        }
    }

    @Test
    void aServerSettingIsRaisedWithoutStoppingTheStandby() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PG18)) {
            incident.set("max_wal_senders", "1");
            incident.set("max_replication_slots", "1");
            Map<String, String> samePort = Map.of("port", String.valueOf(incident.primary.port()));
            TestServer primary = restart(incident, incident.primary, samePort);
            Path copy = copyAsStandby(incident, "");
            TestServer standby = incident.own(TestServer.start(PG18, copy, OF_STANDBY, Map.of()));
            incident.awaitRow("pg_stat_replication");
            String[] codes = {"max_replication_slots", "max_wal_senders", "NO_FREE_WAL_SENDER", "NO_FREE_SLOT"};
            Map<String, String> findings = ServerDoctor.findings(incident.url("postgres"));

            for (String code : codes) {
                PrintedAdvice advice = new PrintedAdvice(code, findings.get(code));
                if (advice.text().contains("standby")) {
                    standby.run(advice.statements());
                }
                primary.run(advice.statements());
            }
            incident.watched = restart(incident, standby, OF_STANDBY);
            restart(incident, primary, samePort).run("INSERT INTO events VALUES (1)");

            awaitReplay(incident);
            incident.watched = incident.primary;
            assertThat(ServerDoctor.findings(incident.url("postgres"))).doesNotContainKeys(codes);
        }
    }

    @Test
    void aDefaultServerAllowsLogicalDecodingAfterThePrintedStatement() throws Exception {
        String code = "WAL_LEVEL_NOT_LOGICAL";
        try (EmbeddedServer server = startWithDefaults();
                Connection connection = DriverManager.getConnection(server.jdbcUrl("postgres", "postgres"))) {
            String text = ServerDoctor.findings(server.jdbcUrl("postgres", "postgres"))
                    .get(code);
            connection.createStatement().execute(new PrintedAdvice(code, text).statements()[0]);
        }

        try (EmbeddedServer server = startWithDefaults()) {
            assertThat(ServerDoctor.findings(server.jdbcUrl("postgres", "postgres")))
                    .doesNotContainKey(code);
        }
    }

    @Test
    void maintainCreatesThePartitionsThatTheAlertMisses() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PG18)) {
            install(incident, SqlScripts.bundled().with("outbox.partition_by", "day"));
            incident.primary.run(
                    "GRANT outbox_monitor TO dba",
                    incident.primary.one("SELECT string_agg('DROP TABLE ' || partition_name, ';')"
                            + " FROM outbox_partition WHERE range_from > now()"));
            incident.watch("alert.OutboxSlotInactive.enabled=off");
            String command = new PrintedAdvice("", incident.awaitAlert("OutboxPartitionsEndSoon", "maintain"))
                    .first("Run outboxctl (maintain --table \\S+)\\. ");

            Outboxctl.run(Map.of("JDBC_URL", incident.url("postgres")), command.split(" ", -1))
                    .expect(0);

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(TestMonitors.alerts(incident.monitor.url()))
                            .noneMatch(alert -> alert.startsWith("OutboxPartitions")));
            incident.primary.run(Events.INSERT
                    .replace("payload)", "payload, created_at)")
                    .replaceFirst("\\)$", ", now() + interval '5 days')"));
        }
    }

    private EmbeddedServer startWithDefaults() throws IOException {
        return EmbeddedServer.start(
                PG18.server().setDataDirectory(folder.resolve("data")).setCleanDataDirectory(false));
    }

    private Path copyAsStandby(WalIncident incident, String settings) throws Exception {
        Path copy = folder.resolve("standby");
        incident.primary.run("SELECT pg_create_physical_replication_slot('" + SLOT + "', true)");
        BaseBackup.take(incident.primary, copy);
        BaseBackup.makeStandby(
                copy,
                "primary_conninfo = '" + incident.primaryConnection() + "'\nprimary_slot_name = " + SLOT
                        + "\nwal_retrieve_retry_interval = 500ms\n" + settings);
        return copy;
    }

    private static void startStandby(WalIncident incident, PostgresVersion version, Path data) throws IOException {
        incident.watched = incident.own(TestServer.start(version, data, OF_STANDBY, Map.of()));
    }

    private static TestServer restart(WalIncident incident, TestServer server, Map<String, String> settings)
            throws IOException {
        server.close();
        return incident.own(TestServer.start(PG18, server.data(), settings, Map.of()));
    }

    private static void install(WalIncident incident, SqlScripts scripts) throws SQLException {
        try (Connection connection = incident.primary.connect()) {
            scripts.applyTo(connection);
        }
    }

    private static void loseSlot(WalIncident incident) throws SQLException {
        incident.writeEvents();
        incident.set("max_slot_wal_keep_size", "8MB");
        awaitLoss(incident);
        incident.set("max_slot_wal_keep_size", "1GB");
        incident.primary.run("SELECT pg_switch_wal()");
    }

    private static void awaitLoss(WalIncident incident) {
        await().atMost(SOON).until(() -> {
            incident.primary.run("CHECKPOINT");
            return incident.primary
                    .one("SELECT wal_status FROM pg_replication_slots WHERE slot_name = '" + SLOT + "'")
                    .equals("lost");
        });
    }

    private static void awaitReplay(WalIncident incident) {
        await().atMost(SOON)
                .until(() ->
                        incident.watched.one("SELECT count(*) > 0 FROM events").equals("t"));
    }

    private static void awaitNoAlert(WalIncident incident) {
        await().atMost(SOON)
                .untilAsserted(() ->
                        assertThat(TestMonitors.alerts(incident.monitor.url())).isEmpty());
    }

    private static String status(WalIncident incident) {
        return Outboxctl.run(Map.of("JDBC_URL", incident.url("postgres")), "status", "--slot=outbox", "--wait=1s")
                .text();
    }
}
