package io.outboxcdc.it.commands;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.MonitorProcess;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.DelayingProxy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The health tools on pipelines that differ from the shipped one in common ways. */
@Tag("full")
class OrdinarySetupsIT extends OperatedPipeline {

    @TempDir
    Path folder;

    @AfterEach
    void removeConnectors() {
        StackReset.removeConnectors(pipeline.stack().connect());
    }

    @Test
    void aHeartbeatEveryThirtySecondsIsHealthy() throws Exception {
        deploy(ownTable("rare").with("heartbeat.interval.ms", "30000"), "rare");

        try (MonitorProcess monitor = monitor("rare")) {
            URI url = monitor.url();
            await().atMost(SOON)
                    .until(() -> TestMonitors.detail(url).path("time").asLong() > 0);
            run(0, "status --connector=rare");
            String position = outbox.walPosition();
            await().atMost(SOON).pollInterval(Duration.ofSeconds(1)).until(() -> {
                outbox.execute("SELECT pg_logical_emit_message(true, 'other', '')");
                JsonNode detail = TestMonitors.detail(url);
                assertThat(detail.at("/slots/0/state").asText())
                        .as(detail::toString)
                        .isEqualTo("OK");
                assertThat(detail.path("alerts")).isEmpty();
                return outbox.text("SELECT confirmed_flush_lsn > '" + position
                                + "' FROM pg_replication_slots WHERE slot_name = 'rare'")
                        .equals("t");
            });
            run(0, "status --connector=rare");
        }
    }

    @Test
    void rowsThatMoveBetweenPartitionsAreDuplicatedAndDeployAndDoctorWarn() throws Exception {
        outbox.execute("""
                CREATE TABLE moved (LIKE outbox INCLUDING DEFAULTS, relayed boolean DEFAULT false) PARTITION BY LIST (relayed);
                CREATE TABLE moved_new PARTITION OF moved FOR VALUES IN (false);
                CREATE TABLE moved_old PARTITION OF moved FOR VALUES IN (true);
                CREATE PUBLICATION moved FOR TABLE moved WITH (publish = 'insert', publish_via_partition_root)""");
        outbox.execute("SELECT pg_create_logical_replication_slot('moved', 'pgoutput')");
        Path file = Files.writeString(
                folder.resolve("moved.json"), ConnectorVariant.named("moved").json());

        assertThat(run(0, "deploy --connector=moved " + file).output()).contains("[PARTITION_KEY_MUTABLE]");
        assertThat(json(0, "doctor --connector=moved").findValuesAsText("code")).contains("PARTITION_KEY_MUTABLE");

        outbox.execute(
                "INSERT INTO moved (aggregate_type, aggregate_id, payload) VALUES ('moved', '1', '{}'); UPDATE moved SET relayed = true");
        await().atMost(SOON).until(() -> topics.records("outbox.event.moved").size() == 2);
    }

    @Test
    void aStagingCopyIsWarnedOfItsInheritedSlotUntilTheFixIsApplied() throws Exception {
        outbox.execute("CREATE DATABASE staging TEMPLATE "
                + pipeline.stack().postgres().database());
        try (Connection staging = DriverManager.getConnection(jdbcUrl("staging"))) {
            SqlScripts.bundled().with("outbox.slot_name", "staging").applyTo(staging);
            Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
            settings.putAll(Map.of("database.dbname", "staging", "slot.name", "staging", "topic.prefix", "staging"));
            Path file = Files.writeString(folder.resolve("staging.json"), ConnectorVariant.json(settings));
            Map<String, String> environment = environmentOf("staging");

            assertThat(succeed(environment, "deploy", "--connector=staging", file.toString()))
                    .contains("[RETENTION_BLOCKED]");
            JsonNode warning = JSON.readTree(succeed(environment, "status", "--connector=staging", "--output=json"))
                    .at("/warnings/0");
            assertThat(warning.path("code").asText()).isEqualTo("RETENTION_BLOCKED");

            Sql.execute(staging, warning.path("fix").asText().replaceFirst(".*DELETE", "DELETE"));
            assertThat(succeed(environment, "doctor", "--connector=staging")).doesNotContain("RETENTION_");
        } finally {
            drop("staging", "staging");
        }
    }

    @Test
    void anotherPipelinesOutboxInASharedPublicationIsNotAFault() throws Exception {
        ConnectorVariant connector = ownTable("shared");
        outbox.execute("ALTER PUBLICATION shared ADD TABLE public.outbox");
        deploy(connector, "shared");

        run(0, "status --connector=shared");
        try (MonitorProcess monitor = monitor("shared")) {
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(TestMonitors.detail(monitor.url())
                                    .path("verdict")
                                    .asText())
                            .isEqualTo("HEALTHY"));
        }
    }

    @Test
    void aSlowBrokerIsATimeoutThatCanBeRaised() throws Exception {
        deploy(ownTable("slow"), "slow");
        int port = Integer.parseInt(pipeline.stack().bootstrapServers().replaceFirst(".*:", ""));
        String options;
        try (DelayingProxy proxy = new DelayingProxy()) {
            // A client needs two round trips for its first metadata.
            proxy.setRoundTrip(Duration.ofSeconds(3));
            options = " --connector=slow --bootstrap-servers=127.0.0.1:" + proxy.forward(port);

            assertThat(run(3, "doctor" + options).output()).containsPattern("\\[KAFKA].*timed out.*--timeout");
            run(0, "doctor --timeout=30s" + options);
            run(0, "status --timeout=30s" + options);
        }
        assertThat(run(3, "doctor" + options).output()).containsPattern("\\[KAFKA].*refuses connections");
        run(2, "doctor --timeout=0" + options);
    }

    @Test
    void oneSlowHandshakeIsNotAKafkaOutage() throws Exception {
        deploy(ownTable("handshake"), "handshake");
        int port = Integer.parseInt(pipeline.stack().bootstrapServers().replaceFirst(".*:", ""));
        AtomicBoolean first = new AtomicBoolean(true);
        try (DelayingProxy proxy = new DelayingProxy()) {
            int entry = proxy.forward(() -> {
                if (first.getAndSet(false)) {
                    proxy.hold(Duration.ofMillis(5500));
                }
                return port;
            });

            assertThat(run(0, "doctor --connector=handshake --bootstrap-servers=127.0.0.1:" + entry)
                            .output())
                    .doesNotContain("[KAFKA]");
        }
    }

    @Test
    void theNamesOfAPipelineWithoutATableComeFromItsConnector() throws Exception {
        outbox.execute("CREATE DATABASE messages");
        try (Connection database = DriverManager.getConnection(jdbcUrl("messages"))) {
            Sql.execute(
                    database,
                    "CREATE TABLE orders (id int PRIMARY KEY); CREATE PUBLICATION dbz_publication FOR ALL TABLES");
            Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
            settings.keySet().removeIf(key -> key.matches("(transforms|slot|publication|table|message)\\..*"));
            settings.putAll(Map.of(
                    "database.dbname",
                    "messages",
                    "table.exclude.list",
                    ".*",
                    "message.prefix.include.list",
                    "outbox",
                    "transforms",
                    "decode,outbox",
                    "transforms.decode.type",
                    "io.debezium.connector.postgresql.transforms.DecodeLogicalDecodingMessageContent",
                    "transforms.outbox.type",
                    "io.outboxcdc.router.OutboxRouter"));
            pipeline.stack().connect().put("outbox", ConnectorVariant.json(settings));
            await().atMost(SOON)
                    .until(() -> ConnectCalls.offsets(pipeline.stack().connect(), "outbox")
                            .filter(offsets -> offsets.contains("lsn_commit"))
                            .isPresent());
            UUID id = UUID.randomUUID();
            Sql.execute(
                    database,
                    "SELECT pg_logical_emit_message(true, 'outbox', json_build_object('id', ?::text, 'aggregatetype', 'note', 'aggregateid', '1', 'payload', 'text')::text)",
                    id.toString());
            topics.await("outbox.event.note", id, SOON);

            assertThat(succeed(environmentOf("messages"), "status")).startsWith("HEALTHY");
            assertThat(succeed(environmentOf("messages"), "doctor")).doesNotContain("TABLE_MISSING");
            try (MonitorProcess monitor = monitor(environmentOf("messages"), "")) {
                URI url = monitor.url();
                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(TestMonitors.detail(url).toString())
                                .contains("\"verdict\":\"HEALTHY\"", "main/debezium")
                                .doesNotContain("public.outbox"));
                assertThat(TestMonitors.detail(url).path("alerts")).isEmpty();
            }
        } finally {
            drop("messages", "debezium");
        }
    }

    private static ConnectorVariant ownTable(String name) throws SQLException {
        ConnectorVariant connector = ConnectorVariant.named(name);
        connector.createTable(outbox, "jsonb");
        return connector;
    }

    private static void deploy(ConnectorVariant connector, String slot) {
        connector.deploy(pipeline.stack().connect());
        await().atMost(SOON).until(() -> outbox.slotIsRead(slot));
    }

    private void drop(String database, String slot) throws SQLException {
        removeConnectors();
        await().atMost(SOON)
                .until(() -> outbox.text(
                                "SELECT count(*) FROM pg_replication_slots WHERE active AND slot_name = '" + slot + "'")
                        .equals("0"));
        outbox.execute("DROP DATABASE " + database + " WITH (FORCE)");
    }

    private static String jdbcUrl(String database) {
        return pipeline.stack().postgres().jdbcUrl().replaceFirst("/\\w+\\?", "/" + database + "?");
    }

    private static Map<String, String> environmentOf(String database) {
        Map<String, String> environment = new HashMap<>(environment());
        environment.put("JDBC_URL", jdbcUrl(database));
        return environment;
    }

    private static String succeed(Map<String, String> environment, String... arguments) throws Exception {
        return Outboxctl.startWith(environment, arguments).expect(0, SOON).output();
    }

    private MonitorProcess monitor(String name) throws IOException {
        return monitor(
                environment(), "database.main.slots=%1$s\ndatabase.main.slot.%1$s.connector=main/%1$s".formatted(name));
    }

    private MonitorProcess monitor(Map<String, String> environment, String options) throws IOException {
        Path file = Files.write(
                folder.resolve("monitor.properties"),
                List.of("http.port=0", "sample.interval=2s", "state.file=" + folder.resolve("state"), options));
        return MonitorProcess.start(TestHome.path(), file, folder.resolve("monitor.log"), environment);
    }
}
