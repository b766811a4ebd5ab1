package io.outboxcdc.it.guides;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.faults.WorkerInstallation;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.MonitorProcess;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.WorkerMetrics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A team's existing pipeline: an older worker and Debezium, its own table, a publication created by Debezium, and none of our SQL. */
@Tag("full")
@RequiresProgram("mvn")
class StockPipelineSwitchIT {

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final String TOPIC = "outbox.event.Order";
    private static final String CONNECTOR = """
            {
              "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
              "database.hostname": "%s", "database.port": "%d", "database.dbname": "%s",
              "database.user": "%s", "database.password": "%s",
              "topic.prefix": "shop", "plugin.name": "pgoutput",
              "table.include.list": "shop.outboxevent", "tombstones.on.delete": "false",
              "key.converter": "org.apache.kafka.connect.storage.StringConverter",
              "value.converter": "org.apache.kafka.connect.json.JsonConverter", "value.converter.schemas.enable": "false",
              "topic.creation.default.replication.factor": "1", "topic.creation.default.partitions": "1",
              "transforms": "outbox", "transforms.outbox.type": "%s", "transforms.outbox.table.expand.json.payload": "true"
            }""";

    @TempDir
    Path home;

    @Test
    void oneDeploySwitchesItToOurRouter() throws Exception {
        Releases.install(WorkerInstallation.in(home), "3.9.2", "3.0.8.Final");
        SharedPipeline.stopIdle();
        StackOptions options = StackOptions.of(home)
                .withWorkerSettings(
                        Map.of("exactly.once.source.support", "disabled", "plugin.discovery", "hybrid_warn"));
        try (LocalStack stack = LocalStack.start(options, StartupProgress.SILENT);
                Topics topics = new Topics(stack.bootstrapServers());
                WorkerMetrics metrics = WorkerMetrics.of(stack.connectProcess())) {
            OutboxTable database = new OutboxTable(stack.postgres());
            database.execute("""
                    CREATE SCHEMA shop;
                    CREATE TABLE shop.outboxevent (id uuid PRIMARY KEY, aggregatetype varchar(255) NOT NULL,
                        aggregateid varchar(255) NOT NULL, type varchar(255) NOT NULL, payload varchar(8000))""");
            UUID snapshot = insert(database);
            stack.connect().put("shop", connector(stack, "io.debezium.transforms.outbox.EventRouter"));
            topics.await(TOPIC, snapshot, SOON);
            UUID before = insert(database);
            topics.await(TOPIC, before, SOON);

            Path file =
                    Files.writeString(home.resolve("shop.json"), connector(stack, "io.outboxcdc.router.OutboxRouter"));
            run(stack, "deploy", file.toString());

            UUID after = insert(database);
            topics.await(TOPIC, after, SOON);
            assertThat(metrics.ofTransform("shop", "", "published-total")).contains(1L);
            assertThat(topics.idsOf(TOPIC)).containsExactly(snapshot, before, after);
            assertThat(topics.records(TOPIC))
                    .extracting(record -> new String(record.value(), UTF_8))
                    .containsOnly("{\"price\":19.9}");
            run(stack, "verify", "--grace=5s");
            assertMonitorIsOk(stack);

            stack.connect().delete("shop");
            await().atMost(SOON).until(() -> !database.slotIsRead("debezium"));
            database.execute(DocumentedBlocks.of("docs/how-to/maintain.md#remove-a-pipeline", "sql")
                    .get(0));
            assertThat(database.number("SELECT count(*) FROM pg_replication_slots"))
                    .isZero();
        }
    }

    private static String connector(LocalStack stack, String router) {
        PostgresAddress db = stack.postgres();
        return CONNECTOR.formatted(db.host(), db.port(), db.database(), db.user(), db.password(), router);
    }

    private static UUID insert(OutboxTable database) throws SQLException {
        return UUID.fromString(
                database.text(
                        "INSERT INTO shop.outboxevent VALUES (gen_random_uuid(), 'Order', '1', 'Placed', '{\"price\":19.90}') RETURNING id"));
    }

    private static void run(LocalStack stack, String command, String argument) throws Exception {
        Outboxctl.startWith(
                        Map.of("PGPASSWORD", stack.postgres().password()),
                        command,
                        "--connector=shop",
                        "--connect-url=" + stack.connectUrl(),
                        "--bootstrap-servers=" + stack.bootstrapServers(),
                        "--jdbc-url=" + TestStacks.jdbcUrl(stack.postgres()) + "?user="
                                + stack.postgres().user(),
                        argument)
                .expect(0, SOON);
    }

    private void assertMonitorIsOk(LocalStack stack) throws Exception {
        Path file = Files.writeString(
                home.resolve("monitor.properties"),
                SecuredPipeline.text(Map.of(
                        "http.port",
                        "0",
                        "state.file",
                        home.resolve("state.json").toString(),
                        "databases",
                        "shop",
                        "database.shop.jdbc.url",
                        TestStacks.jdbcUrl(stack.postgres()),
                        "database.shop.user",
                        stack.postgres().user(),
                        "database.shop.password",
                        stack.postgres().password(),
                        "database.shop.slots",
                        "debezium",
                        "database.shop.slot.debezium.connector",
                        "main/shop",
                        "connect.clusters",
                        "main",
                        "connect.main.url",
                        stack.connectUrl().toString())));
        try (MonitorProcess monitor = MonitorProcess.start(file, home.resolve("monitor.log"))) {
            await().during(Duration.ofSeconds(12)).atMost(SOON).untilAsserted(() -> {
                JsonNode slot = TestMonitors.json(monitor.url(), "api/detail")
                        .path("slots")
                        .path(0);
                assertThat(slot.path("state").asText()).as(slot::toPrettyString).isEqualTo("OK");
            });
        }
    }
}
