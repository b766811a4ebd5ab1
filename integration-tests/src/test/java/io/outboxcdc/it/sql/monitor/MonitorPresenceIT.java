package io.outboxcdc.it.sql.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.MockConnect;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.monitor.SlotMonitor;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.replication.PGReplicationStream;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The commands and other monitors learn from PostgreSQL alone whether a monitor runs, and what it knows. */
@Tag("ci")
class MonitorPresenceIT extends EachPostgresVersion {

    private static final String UNPROTECTED = "[DISK_UNPROTECTED]";

    @AutoClose
    private final MockConnect connect = new MockConnect();

    @TempDir
    private Path folder;

    MonitorPresenceIT() throws IOException {}

    @BeforeEach
    void install() {
        install(database, "outbox");
    }

    @Test
    void doctorWarnsUnlessAMonitorGuardsTheDisk() throws Exception {
        assertThat(doctor()).contains("WARNING " + UNPROTECTED, "no monitor");

        try (SlotMonitor withoutLogin = start("outbox", "action.drop=off")) {
            eventually(() -> assertThat(doctor()).contains(UNPROTECTED, "action.drop"));
        }
        try (LoggedProcess monitor = spawn("outbox-monitor.properties")) {
            awaitReport();
            eventually(() -> assertThat(doctor()).doesNotContain(UNPROTECTED));

            monitor.kill();

            eventually(() -> assertThat(doctor()).contains(UNPROTECTED, "no monitor"));
        }
    }

    @Test
    void statusUsesTheMonitorsVolume() throws Exception {
        assertThat(status("--wait", "0s").output()).contains("max_slot_wal_keep_size");

        try (SlotMonitor monitor = start("outbox", "database.main.wal.volume=50GB")) {
            eventually(() -> assertThat(status("--wait", "0s").output()).doesNotContain("max_slot_wal_keep_size"));
        }
    }

    /** Without the monitor's history, it would wait half a minute for the slot to advance. */
    @Test
    void statusAnswersAtOnceFromTheMonitorsVerdict() throws Exception {
        try (SlotMonitor monitor = start("outbox")) {
            eventually(() -> assertThat(slots(monitor.url())).contains("outbox"));
            database.run(
                    "CREATE TABLE flushed ()", "SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");
            try (Connection client = database.replicate("outbox_cdc");
                    PGReplicationStream stream =
                            TestDatabase.outboxStream(client).start()) {
                database.run("INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('order', '1', '{}')");

                CommandResult result = status();

                assertThat(result.expect(0).everything()).contains("HEALTHY").doesNotContain("Waiting up to");
                assertThat(status("--wait", "0s").expect(4).output()).contains("has not been seen to catch up");
            }
        }
    }

    @Test
    void aMonitorLeavesAnothersSlotAloneUntilThatOneEnds() throws Exception {
        install(databases.create(version), "billing");

        try (SlotMonitor shop = start("outbox")) {
            try (SlotMonitor billing = start("billing")) {
                eventually(() -> assertThat(slots(shop.url())).containsExactly("outbox"));
                eventually(() -> assertThat(slots(billing.url())).containsExactly("billing_outbox"));
            }

            eventually(() -> assertThat(slots(shop.url())).containsExactly("billing_outbox", "outbox"));
        }
    }

    @Test
    void oneMonitorTakesTheFilesOfTwoServicesAndNoAdministratorsPassword() throws Exception {
        TestDatabase billing = databases.create(version);
        install(billing, "billing");

        try (LoggedProcess monitor = spawn("outbox-monitor.properties", "billing-monitor.properties")) {
            URI url = URI.create(monitor.awaitOutput("runs at (\\S+)").group(1));

            eventually(() -> assertThat(slots(url)).containsExactly("billing_outbox", "outbox"));
            eventually(() -> assertThat(billing.query("SELECT slot_name FROM outbox_presence"))
                    .contains("billing_outbox"));
            assertThat(monitor.log()).doesNotContain("--wal-volume");
            assertThat(ProcessHandle.current().descendants().filter(this::isMonitor))
                    .singleElement()
                    .satisfies(process -> assertThat(Files.readString(Path.of("/proc/" + process.pid() + "/environ")))
                            .doesNotContain("administrator"));
        }
    }

    @Test
    void anotherTeamsLostSlotDoesNotMakeThePipelineFail() throws Exception {
        database.run("SELECT pg_create_logical_replication_slot('theirs', 'pgoutput')");
        database.loseSlot();
        database.run("SELECT pg_drop_replication_slot('outbox')", "DELETE FROM outbox_slot");
        database.apply();

        try (Connection client = database.replicate("outbox_cdc");
                PGReplicationStream stream = TestDatabase.outboxStream(client).start();
                SlotMonitor monitor = start("outbox")) {
            eventually(() -> assertThat(TestMonitors.alerts(monitor.url())).contains("OutboxSlotLost"));

            JsonNode detail = TestMonitors.detail(monitor.url());
            assertThat(detail.path("verdict").asText()).as("%s", detail).isEqualTo("DEGRADED");
        }
    }

    @Test
    void aReadOnlyDefaultDoesNotHideTheMonitor() throws Exception {
        database.run(
                "ALTER ROLE outbox_monitor IN DATABASE " + database.name() + " SET default_transaction_read_only = on");

        try (SlotMonitor monitor = start("outbox")) {
            awaitReport();
        }
    }

    @Test
    void aMonitorThatCannotStoreItsReportStillCountsAsRunning() throws Exception {
        database.run("REVOKE ALL ON outbox_presence FROM outbox_monitor");

        try (SlotMonitor monitor = start("outbox")) {
            eventually(() -> assertThat(doctor()).doesNotContain(UNPROTECTED));
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(assertion);
    }

    private boolean isMonitor(ProcessHandle process) {
        return process.info().commandLine().orElse("").contains(folder.toString());
    }

    private void awaitReport() {
        eventually(() -> assertThat(database.query("SELECT report FROM outbox_presence"))
                .anyMatch(report -> report.contains("\"state\"")));
    }

    private void install(TestDatabase target, String name) {
        Outboxctl.run(
                        Map.of("JDBC_URL", target.url("postgres")),
                        "schema",
                        "apply",
                        "--name",
                        name,
                        "--secrets-dir",
                        folder.toString())
                .expect(0);
    }

    /** With the private file's logins, and without Connect. */
    private SlotMonitor start(String name, String... more) throws Exception {
        List<String> settings = new ArrayList<>(Files.readAllLines(folder.resolve(name + "-monitor.properties")));
        settings.removeIf(line -> !line.startsWith("database"));
        settings.add("sample.interval=200ms");
        settings.addAll(List.of(more));
        return TestMonitors.start(Files.createDirectories(folder.resolve(name)), Map.of(), settings);
    }

    /** As in the README, from the shell that ran {@code schema apply}. */
    private LoggedProcess spawn(String... files) throws IOException {
        List<String> command = new ArrayList<>(List.of(TestHome.path() + "/slot-monitor"));
        List.of(files).forEach(file -> command.add(folder.resolve(file).toString()));
        command.addAll(List.of("--port", "0", "--wal-volume", "50GB"));
        Map<String, String> environment = Map.of(
                "PGPASSWORD", "administrator",
                "CONNECT_URL", connect.url(),
                "KAFKA_BOOTSTRAP_SERVERS", connect.url().replace("http://", ""));
        deploy();
        return LoggedProcess.start(folder, environment, command.toArray(String[]::new));
    }

    private void deploy() {
        Map<String, String> settings = ConnectorVariant.shipped("minimal/outbox-connector.json");
        settings.putAll(Map.of("database.port", String.valueOf(database.port()), "database.dbname", database.name()));
        connect.put("outbox", settings, "RUNNING", Map.of());
    }

    private String doctor() throws IOException {
        deploy();
        Path file = Files.writeString(
                folder.resolve("connector.json"),
                TestMonitors.page(URI.create(connect.url()), "/connectors/outbox/config"));
        return Outboxctl.run(
                        Map.of("JDBC_URL", database.url("postgres")), "doctor", "--connector-config", file.toString())
                .output();
    }

    private CommandResult status(String... options) {
        List<String> arguments = new ArrayList<>(List.of("status"));
        arguments.addAll(List.of(options));
        return Outboxctl.run(Map.of("JDBC_URL", database.url("outbox_monitor")), arguments.toArray(String[]::new));
    }

    private static List<String> slots(URI monitor) throws IOException {
        return List.copyOf(TestMonitors.states(TestMonitors.detail(monitor)).keySet());
    }
}
