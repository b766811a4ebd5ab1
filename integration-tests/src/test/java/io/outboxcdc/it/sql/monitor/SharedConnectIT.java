package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DiscoveredPipelines;
import io.outboxcdc.it.fixture.MockConnect;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.TestWebhook;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.sql.internal.task.ServerIdentity;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.replication.PGReplicationStream;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.DiscoveredPipelines.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/** The monitor and the commands on a Connect cluster where other teams use the same names. No connector has this server's address. */
@Tag("full")
class SharedConnectIT extends EachPostgresVersion {
    private static final String CHANGES = "(POST|PUT|PATCH|DELETE) /connectors/.*";
    private static final Map<String, Object> OF_ANOTHER_SERVER =
            Map.of("lsn", 1000, "lsn_commit", 1000, "outbox_system_id", "7");

    @AutoClose
    private final MockConnect connect = new MockConnect();

    @TempDir
    private Path folder;

    SharedConnectIT() throws IOException {}

    @Test
    void theNamedConnectorIsWatchedAndAnotherTeamsDefaultOneIsNot() throws Exception {
        database.apply();
        connect.put("outbox", readme(Map.of("database.dbname", "shop")), "RUNNING", OF_ANOTHER_SERVER);
        connect.put("billing", readme(Map.of()), "FAILED", Map.of());

        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, with("OUTBOX_CONNECTOR", "billing"))) {
            monitor.awaitConnectors(Map.of("outbox", "billing"));
            eventually(() -> assertThat(connect.requests(CHANGES)).containsOnly("POST /connectors/billing/restart"));

            assertThat(connect.requests(".*/outbox/.*")).isEmpty();
            assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
        }
    }

    @Test
    @Tag("ci")
    void aConnectorOfWhichOnlyTheNamesMatchIsShownButNotTouched() throws Exception {
        switchedPipeline();
        connect.put("theirs", switched(), "FAILED", Map.of("lsn", 1000));

        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment())) {
            eventually(() -> assertThat(monitor.notices()).contains("OUTBOX_CONNECTOR=theirs"));
            monitor.awaitSamples(3);

            assertThat(monitor.connectors()).isEmpty();
            assertThat(monitor.alerts()).isEmpty();
        }
        assertThat(run("restart").expect(1).errors()).contains("theirs", "--connector");
        assertThat(run("slot", "recover", "--yes").expect(1).errors()).contains("theirs", "--connector");
        assertThat(connect.requests(CHANGES)).isEmpty();
    }

    @Test
    void aBindingOutlivesARestartWhileConnectIsDown() throws Exception {
        switchedPipeline();
        connect.put("shop", switched(), "RUNNING", offsetAt("debezium"));
        try (TestWebhook webhook = new TestWebhook()) {
            String[] options = {"alert.webhook.url=" + webhook.url(), "alert.resolve.after=0s"};
            try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment(), options)) {
                monitor.awaitConnectors(Map.of("debezium", "shop"));
                database.run("SELECT pg_drop_replication_slot('debezium')");
                eventually(() -> assertThat(webhook.received().toString()).contains("OutboxSlotMissing"));
            }
            connect.setAvailable(false);

            try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment(), options)) {
                monitor.awaitSamples(5);

                assertThat(monitor.connectors()).isEqualTo(Map.of("debezium", "shop"));
                assertThat(monitor.alerts()).contains("OutboxSlotMissing");
                assertThat(monitor.detail().path("verdict").asText()).isEqualTo("FAILING");
                assertThat(webhook.received().toString()).doesNotContainIgnoringCase("resolved");
                assertThat(Files.readString(folder.resolve("state.json"))).doesNotContain("change-me");
            }
        }
    }

    @Test
    void connectorsThatAreAddedLaterAreWatchedUntilTheyAreRetired() throws Exception {
        database.apply();
        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment())) {
            connect.put("outbox", readme(Map.of()), "RUNNING", offsetAt("outbox"));
            switchedPipeline();
            connect.put("shop", switched(), "RUNNING", offsetAt("debezium"));
            monitor.awaitConnectors(Map.of("outbox", "outbox", "debezium", "shop"));

            connect.delete("shop");
            monitor.awaitSamples(10);
            assertThat(monitor.connectors()).containsEntry("debezium", "shop");

            database.run("SELECT pg_drop_replication_slot('debezium')");
            monitor.awaitConnectors(Map.of("outbox", "outbox"));
        }
    }

    @Test
    void theDefaultConnectorIsRestartedBeforeItsFirstOffsetAndLeftWhenThatIsAnotherServers() throws Exception {
        database.apply();
        connect.put("outbox", readme(Map.of()), "FAILED", Map.of());
        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment())) {
            eventually(() -> assertThat(connect.requests(CHANGES)).containsOnly("POST /connectors/outbox/restart"));

            connect.put("outbox", readme(Map.of()), "FAILED", OF_ANOTHER_SERVER);

            monitor.awaitConnectors(Map.of());
            assertThat(monitor.alerts()).doesNotContain("OutboxOffsetGap", "OutboxOffsetAhead");
            assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
        }
        assertThat(run("stop").expect(1).errors()).contains("outbox", "--connector");
    }

    @Test
    void anotherTeamsDefaultConnectorThatAppearsLaterIsNeverSampled() throws Exception {
        database.apply();
        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment())) {
            connect.put("outbox", readme(Map.of()), "RUNNING", OF_ANOTHER_SERVER);

            monitor.awaitConnectors(Map.of());
            assertThat(monitor.alerts()).doesNotContain("OutboxOffsetGap", "OutboxOffsetAhead");
            assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
        }
    }

    @Test
    void aSlowAnswerDoesNotMakeAnotherServersConnectorOurs() throws Exception {
        database.apply();
        connect.put("outbox", readme(Map.of("database.dbname", "${env:NAME}")), "RUNNING", OF_ANOTHER_SERVER);

        for (String command : List.of("status --wait 1s", "restart")) {
            connect.delayNextOffsets(Duration.ofSeconds(5));
            assertThat(Outboxctl.run(environment(), command.split(" ", -1))
                            .expect(1)
                            .errors())
                    .contains("outbox", "--connector");
        }
        assertThat(connect.requests(CHANGES)).isEmpty();
    }

    /** A backup has the original's identifier, and lacks its slots. */
    @Test
    void aRestoredCopyLeavesTheOriginalsConnectorAloneEvenOnceThatHasFailed() throws Exception {
        database.apply();
        Map<String, Object> offset = offsetAt("outbox");
        database.run("SELECT pg_drop_replication_slot('outbox')");
        connect.put("outbox", readme(Map.of()), "RUNNING", offset);
        Outboxctl service = Outboxctl.startWith(withKafka(), "slot", "recover", "--watch");
        try {
            service.awaitLine("outbox WAITING .*--connector", TestStacks.SOON);
        } finally {
            service.interrupt();
        }
        assertThat(run("slot", "recover", "--yes").expect(1).errors()).contains("outbox", "--connector");
        assertThat(run("restart").expect(1).errors()).contains("outbox", "--connector");
        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment())) {
            eventually(() -> assertThat(monitor.notices()).contains("OUTBOX_CONNECTOR=outbox"));
        }
        connect.put("outbox", readme(Map.of()), "FAILED", offset);

        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment(), "action.stop=on")) {
            monitor.awaitSamples(3);

            assertThat(monitor.connectors()).isEmpty();
            assertThat(connect.requests(CHANGES)).isEmpty();
        }
    }

    @Test
    void aCopysMonitorDoesNotStopAFailedOriginalWhoseWorkerNamesAnotherServer() throws Exception {
        database.apply();
        connect.put("outbox", readme(Map.of()), "FAILED", offsetAt("outbox"));
        database.run("SELECT pg_drop_replication_slot('outbox')");
        connect.validateHost(List.of("2020-01-01T00:00:00Z primary " + database.name()), List.of());

        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment(), "action.stop=on")) {
            eventually(() -> assertThat(connect.requests(".*/validate")).isNotEmpty());
            monitor.awaitSamples(3);
            assertThat(connect.requests(CHANGES)).isEmpty();

            connect.validateHost(List.of(ownIdentity()), List.of());
            eventually(() -> assertThat(connect.requests(CHANGES)).contains("PUT /connectors/outbox/stop"));
        }
    }

    /** After {@code pg_upgrade}, the offset has the former server's identifier. */
    @Test
    void aBoundConnectorStaysOursWhenTheIdentifiersDiffer() throws Exception {
        switchedPipeline();
        connect.put("shop", switched(), "RUNNING", offsetAt("debezium"));
        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment())) {
            monitor.awaitConnectors(Map.of("debezium", "shop"));
        }
        connect.put("shop", switched(), "FAILED", Map.of("lsn", 1L << 50, "outbox_system_id", "7"));

        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment())) {
            assertThat(monitor.connectors()).isEqualTo(Map.of("debezium", "shop"));
            assertThat(monitor.detail().at("/slots/0/state").asText()).isEqualTo("OFFSET_AHEAD");
        }
    }

    /** The slot waits for the worker's next offset flush, which is up to a minute away. */
    @Test
    void aHealthyConnectGetsOneRequestPerSample() throws Exception {
        database.apply();
        connect.put("outbox", readme(Map.of()), "RUNNING", offsetAt("outbox"));
        try (Connection client = database.replicate("outbox_cdc");
                PGReplicationStream stream = TestDatabase.outboxStream(client).start();
                DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment())) {
            database.run("SELECT pg_logical_emit_message(true, 'other', '')");

            monitor.awaitSamples(15);

            // This worker cannot tell, so one for the binding, and one for the first sample. A sample that times out
            // adds two.
            assertThat(connect.requests(".*/offsets")).hasSizeBetween(2, 4);
            int others = connect.requests(".*(?<!/offsets)").size();
            assertThat(connect.requests(".*/validate")).hasSize(2);
            assertThat(others).isLessThanOrEqualTo(monitor.samples() + 4);
        }
    }

    /** Neither its name, its address nor an offset ties it to this database. */
    @Test
    void theOnlyMatchThatTheWorkerConfirmsIsWatchedAndChanged() throws Exception {
        switchedPipeline();
        connect.put("shop", switched(), "FAILED", Map.of());
        connect.validateHost(List.of(ownIdentity()), List.of());

        connect.forbid(CHANGES);

        run("stop");

        assertThat(connect.requests(CHANGES)).containsExactly("PUT /connectors/shop/stop");
        assertThat(connect.requests(".*/offsets")).isEmpty();
        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment())) {
            monitor.awaitConnectors(Map.of("debezium", "shop"));
        }
    }

    private String ownIdentity() throws SQLException {
        try (Connection connection = database.connect()) {
            return ServerIdentity.read(connection).encode();
        }
    }

    private void switchedPipeline() throws SQLException {
        database.run(
                "CREATE TABLE events (id uuid PRIMARY KEY, aggregatetype text, aggregateid text, payload text)",
                "CREATE PUBLICATION dbz_publication FOR TABLE events",
                "SELECT pg_create_logical_replication_slot('debezium', 'pgoutput')");
    }

    private Map<String, String> switched() {
        return readme(Map.of(
                "slot.name",
                "debezium",
                "publication.name",
                "dbz_publication",
                "table.include.list",
                "public.events",
                "topic.prefix",
                "shop"));
    }

    private Map<String, String> readme(Map<String, String> changes) {
        Map<String, String> settings = ConnectorVariant.shipped("minimal/outbox-connector.json");
        settings.putAll(Map.of(
                "database.hostname", "${env:HOST_" + changes.hashCode() + "}", "database.dbname", database.name()));
        settings.putAll(changes);
        return settings;
    }

    private Map<String, Object> offsetAt(String slot) throws SQLException {
        long position = Long.parseLong(database.one(
                "SELECT confirmed_flush_lsn - '0/0' FROM pg_replication_slots WHERE slot_name = '" + slot + "'"));
        String identifier = database.one("SELECT system_identifier FROM pg_control_system()");
        return Map.of("lsn", position, "lsn_commit", position, "outbox_system_id", identifier);
    }

    private Map<String, String> environment() {
        return Map.of("JDBC_URL", database.url("postgres"), "CONNECT_URL", connect.url());
    }

    private Map<String, String> with(String variable, String value) {
        Map<String, String> environment = new HashMap<>(environment());
        environment.put(variable, value);
        return environment;
    }

    private CommandResult run(String... arguments) {
        return Outboxctl.run(withKafka(), arguments);
    }

    private Map<String, String> withKafka() {
        return with("KAFKA_BOOTSTRAP_SERVERS", connect.url().replace("http://", ""));
    }
}
