package io.outboxcdc.it.sql.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.monitor.WalIncident.Client;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.slot.InactiveSlots;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.internal.task.StalledReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.sql.monitor.WalIncident.SLOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** What the monitor, {@code --once} and {@code status} say and do when the WAL disk is at risk. */
@Tag("full")
class WalEmergencyIT {

    @TempDir
    Path folder;

    @Test
    void oneCheckSaysWhatItCannotSeeAndKnowsTheAgeOfTheWal() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG18)) {
            WalCause.NEVER_CONFIRMS.begin.on(incident);
            incident.writeEvents();
            incident.primary.run("CHECKPOINT");
            String blind = once(incident, 0);
            assertThat(blind).contains("--wal-volume", "max_slot_wal_keep_size").doesNotContain("up to date");

            incident.runStatementsOf(blind);
            incident.ageWal();

            assertThat(once(incident, 3))
                    .contains("RETAINING_WAL", "MB of WAL", "60 min")
                    .doesNotContain("--wal-volume");
            incident.watchStandby();
            assertThat(once(incident, 0)).contains("is a standby");
        }
    }

    @Test
    @Tag("ci")
    void theSenderOfAnOutboxThatBlocksCheckpointsIsEndedOnceTheRoleMay() throws Exception {
        try (WalIncident incident = outbox(PostgresVersion.PG18)) {
            String pid = blockCheckpoints(incident, "outbox");
            incident.watch();
            incident.awaitAlert("OutboxCheckpointBlocked", "\nSELECT pg_terminate_backend(" + pid + ");");
            assertThat(status(incident, 3))
                    .containsPattern("Database +FAILING")
                    .contains("\nSELECT pg_terminate_backend(" + pid + ");")
                    .doesNotContain("Raise");

            incident.primary.run("GRANT pg_signal_backend TO dba");

            incident.awaitAlert("OutboxSlotLost", "slot recover");
            assertWalIsFreed(incident);
        }
    }

    @ParameterizedTest
    @CsvSource({"PG14, outbox, off", "PG17, held, on"})
    void anyOtherBlockedSenderIsLeftToThePrintedStatement(PostgresVersion version, String slot, String action)
            throws Exception {
        try (WalIncident incident = slot.equals(SLOT) ? new WalIncident(folder, version) : outbox(version)) {
            if (slot.equals(SLOT)) {
                incident.createSlot();
            }
            incident.primary.run("GRANT pg_signal_backend TO dba");
            String pid = blockCheckpoints(incident, slot);
            incident.watch("action.terminate=" + action, "database.main.slots=" + slot);
            assertThat(once(incident, 3)).contains("OutboxCheckpointBlocked");

            incident.runStatementsOf(incident.awaitAlert("OutboxCheckpointBlocked", "(" + pid + ")"));

            assertWalIsFreed(incident);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"32MB", "1GB"})
    void aDiskAlertLeadsWithTheTimeLeftAndItsLimitFreesTheDisk(String maxWalSize) throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG18)) {
            incident.set("max_wal_size", maxWalSize);
            incident.createSlot();
            incident.primary.run(
                    "SELECT pg_logical_emit_message(true, 'batch', repeat('x', 1 << 20)) FROM generate_series(1, 70)");
            incident.repeat(
                    () -> incident.primary.one("SELECT pg_logical_emit_message(true, 'load', repeat('x', 30000))"));
            incident.watch("database.main.wal.volume=100MB");
            incident.awaitAlert("OutboxDiskFullInMinutes", "ALTER SYSTEM");
            JsonNode first = TestMonitors.detail(incident.monitor.url()).at("/alerts/0");
            String advice = first.path("detail").asText();

            assertThat(first.path("summary").asText()).containsPattern("full in \\d+ (s|min)");
            assertThat(advice)
                    .contains("localhost:" + incident.primary.port(), "database postgres", "slot " + SLOT)
                    .doesNotContain("outbox");

            incident.runStatementsOf(advice.substring(advice.indexOf("ALTER SYSTEM")));

            assertThat(incident.walMegabytes()).isLessThan(60);
            assertThat(incident.awaitAlert("OutboxSlotLost", SLOT)).doesNotContain("Raise");
        }
    }

    @Test
    void aVolumeThatIsFullOfWalWithoutAHolderIsNotHealthy() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG18)) {
            incident.set("wal_keep_size", "1GB");
            incident.set("max_wal_size", "2MB");
            incident.primary.run(
                    "SELECT pg_logical_emit_message(true, 'batch', repeat('x', 1 << 20)) FROM generate_series(1, 100)",
                    "CHECKPOINT");

            for (long megabytes : List.of(1L, incident.walMegabytes() + 1L)) {
                assertThat(once(incident, 3, "--wal-volume=" + megabytes + "MB"))
                        .contains("OutboxDiskNearlyFull");
            }
            assertThat(once(incident, 0, "--wal-volume=2GB")).doesNotContain("OutboxDiskNearlyFull");
        }
    }

    @Test
    void aSlotThatItsTaskHasReleasedIsNotTakenForAbandoned() throws Exception {
        try (WalIncident incident = outbox(PostgresVersion.PG18)) {
            DatabaseAddress address = TestMonitors.target("main", incident.url("dba"), "dba", List.of(), List.of())
                    .address();
            assertThat(InactiveSlots.read(address, List.of()).value().orElseThrow())
                    .hasSize(1);

            incident.session("SET application_name = '" + StalledReader.PREFIX + "outbox'");

            assertThat(status(incident, 3))
                    .contains("BACKPRESSURE", "--wal-volume")
                    .doesNotContain("INACTIVE");
            assertThat(InactiveSlots.read(address, List.of()).value().orElseThrow())
                    .isEmpty();
        }
    }

    @Test
    void betweenTwoOffsetFlushesOneCheckDoesNotWait() throws Exception {
        try (WalIncident incident = outbox(PostgresVersion.PG18)) {
            incident.primary.run(
                    "GRANT outbox_monitor TO dba",
                    "SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");
            incident.connect("outbox", Client.NEVER_CONFIRMS);
            await().atMost(SOON)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> incident.primary
                            .one("SELECT now() - backend_start > '16 s' FROM pg_stat_replication")
                            .equals("t"));
            incident.primary.run("INSERT INTO events VALUES (0)");

            assertThat(once(incident, 0)).doesNotContain("Waiting");
            assertThat(status(incident, 0)).doesNotContain("Waiting");

            await().atMost(SOON)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> incident.primary
                            .one("SELECT flush_lag > '76 s' FROM pg_stat_replication")
                            .equals("t"));
            assertThat(Outboxctl.run(Map.of("JDBC_URL", incident.url("outbox_monitor")), "status", "--wait=1s")
                            .expect(4)
                            .text())
                    .contains("UNKNOWN");
        }
    }

    @Test
    @RequiresProgram("chromium")
    void thePageDoesNotCountHealthySlotsForAFaultOfTheServer() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG18);
                Playwright playwright = Playwright.create(
                        new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")))) {
            WalCause.ARCHIVER_HANGS.begin.on(incident);
            incident.writeEvents();
            incident.primary.run(
                    "CHECKPOINT",
                    "SELECT pg_create_physical_replication_slot('spare_' || n) FROM generate_series(1, 3) n");
            incident.ageWal();
            incident.watch();
            incident.awaitAlert("OutboxWalHeldMuch", "archiver");
            Page page = playwright
                    .chromium()
                    .launch(new BrowserType.LaunchOptions().setExecutablePath(Path.of("/usr/bin/chromium")))
                    .newPage();

            page.navigate(incident.monitor.url().toString());

            assertThat(page.locator("#notices code").innerText()).startsWith("ALTER SYSTEM");
            assertThat(page.locator("#verdict").innerText())
                    .contains("Degraded", "archiver")
                    .doesNotContain("of 3");
        }
    }

    private WalIncident outbox(PostgresVersion version) throws Exception {
        WalIncident incident = new WalIncident(folder, version);
        // Autovacuum's transactions would be decoded, and count in flush_lag.
        incident.set("autovacuum", "off");
        try (Connection connection = incident.primary.connect()) {
            SqlScripts.inFolder(TestDatabase.SCRIPTS).applyTo(connection);
        }
        return incident;
    }

    /** Returns the walsender's process id. */
    private static String blockCheckpoints(WalIncident incident, String slot) throws SQLException {
        incident.connect(slot, Client.NEVER_READS);
        incident.writeEvents();
        String pid = awaitProcess(incident, "WalSenderWriteData");
        incident.set("max_slot_wal_keep_size", "8MB");
        incident.primary.run("SELECT pg_logical_emit_message(true, 'batch', repeat('x', 16 << 20))");
        awaitProcess(incident, "ReplicationSlotDrop");
        return pid;
    }

    private static String awaitProcess(WalIncident incident, String waitEvent) {
        return await().atMost(SOON)
                .until(
                        () -> incident.primary.one(
                                "SELECT pid FROM pg_stat_activity WHERE wait_event = '" + waitEvent + "'"),
                        pid -> !pid.equals("null"));
    }

    private static void assertWalIsFreed(WalIncident incident) throws SQLException {
        incident.primary.run("SET statement_timeout = '1min'", "CHECKPOINT");
        assertThat(incident.walMegabytes()).isLessThan(20);
    }

    private String once(WalIncident incident, int exitCode) throws Exception {
        return TestMonitors.once(folder, exitCode, "--jdbc-url=" + incident.url("dba"));
    }

    private String once(WalIncident incident, int exitCode, String flag) throws Exception {
        return TestMonitors.once(folder, exitCode, "--jdbc-url=" + incident.url("dba"), flag);
    }

    private static String status(WalIncident incident, int exitCode) {
        return Outboxctl.run(Map.of("JDBC_URL", incident.url("outbox_monitor")), "status")
                .expect(exitCode)
                .text();
    }
}
