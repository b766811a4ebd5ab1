package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Follows the switch guide under writes, on an at-least-once worker, with Debezium's defaults and none of our SQL. */
@Tag("ci")
class SwitchGuideIT {

    private static final String PAGE = "docs/how-to/switch-from-the-stock-router.md";
    private static final String TOPIC = "outbox.event.Order";
    private static final String STOCK = """
            {
              "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
              "database.hostname": "%s", "database.port": "%d", "database.dbname": "%s",
              "database.user": "%s", "database.password": "%s",
              "topic.prefix": "shop", "plugin.name": "pgoutput", "table.include.list": "public.events",
              "key.converter": "org.apache.kafka.connect.storage.StringConverter",
              "value.converter": "org.apache.kafka.connect.json.JsonConverter", "value.converter.schemas.enable": "false",
              "topic.creation.default.replication.factor": "1", "topic.creation.default.partitions": "1",
              "transforms": "outbox,copy", "transforms.outbox.type": "io.debezium.transforms.outbox.EventRouter",
              "transforms.outbox.table.fields.additional.placement": "id:header:id,type:envelope",
              "transforms.copy.type": "org.apache.kafka.connect.transforms.HeaderFrom$Value",
              "transforms.copy.fields": "type", "transforms.copy.headers": "type", "transforms.copy.operation": "copy"
            }""";
    private static final String INSERT =
            "INSERT INTO events VALUES (gen_random_uuid(), 'Order', '1', 'Placed', %s) RETURNING id";

    private final List<UUID> written = new CopyOnWriteArrayList<>();
    private final Map<String, String> settings = new HashMap<>();
    private volatile boolean writing = true;

    @TempDir
    Path home;

    @Test
    void oneUpdateSwitchesBothClassesAndAnotherRollsThemBack() throws Exception {
        SharedPipeline.stopIdle();
        StackOptions options = StackOptions.of(TestHome.path())
                .withWorkerSettings(
                        Map.of("exactly.once.source.support", "disabled", "offset.flush.interval.ms", "3000"));
        try (LocalStack stack = LocalStack.start(options, StartupProgress.SILENT);
                Topics topics = new Topics(stack.bootstrapServers())) {
            PostgresAddress db = stack.postgres();
            OutboxTable database = new OutboxTable(db);
            database.execute(
                    "CREATE TABLE events (id uuid PRIMARY KEY, aggregatetype text, aggregateid text NOT NULL, type text, payload text)");
            settings.putAll(ConnectorVariant.settings(
                    STOCK.formatted(db.host(), db.port(), db.database(), db.user(), db.password())));
            stack.connect().put("shop", ConnectorVariant.json(settings));
            FutureTask<Void> writer = new FutureTask<>(() -> write(database));
            new Thread(writer).start();
            await().atMost(SOON).until(() -> !topics.records(TOPIC).isEmpty() && database.slotIsRead("debezium"));

            follow("Switch");
            assertThat(deploy(stack, 0, "--dry-run"))
                    .contains("[SWITCH_NULL_PAYLOAD]")
                    .doesNotContain("[SWITCH_NULL_KEY]", "[SWITCH_EXPANSION]");

            database.execute("ALTER TABLE events ALTER aggregateid DROP NOT NULL");
            settings.put("transforms.outbox.table.expand.json.payload", "true");
            assertThat(deploy(stack, 0, "--dry-run")).contains("[SWITCH_NULL_KEY]", "[SWITCH_EXPANSION]");
            database.execute("ALTER TABLE events ALTER aggregateid SET NOT NULL");
            settings.remove("transforms.outbox.table.expand.json.payload");

            settings.put("transforms.outbox.on.null.payload", "publish");
            assertThat(deploy(stack, 0)).contains("shop delivers").doesNotContain("[SWITCH_");

            settings.remove("transforms.outbox.on.null.payload");
            follow("Roll back");
            follow("Keep Debezium's connector class");
            assertThat(deploy(stack, 1)).contains("is not deployed", "[HEARTBEAT_REJECTED]");
            assertThat(deploy(stack, 1, "--accept=HEARTBEAT_REJECTED")).contains("has failed");
            follow("Exempt heartbeats from a transform");
            assertThat(deploy(stack, 0)).contains("shop delivers");

            writing = false;
            writer.get();
            topics.await(TOPIC, written.get(written.size() - 1), SOON);
            assertThat(topics.idsOf(TOPIC).stream().distinct()).containsExactlyElementsOf(written);
            assertThat(topics.records(TOPIC))
                    .extracting(record -> Topics.header(record, "type") + new String(record.value(), UTF_8))
                    .containsOnly(
                            "Placed{\"payload\":\"a\",\"type\":\"Placed\"}",
                            "Placed{\"payload\":null,\"type\":\"Placed\"}");

            String deleted = Outboxctl.run(
                            TestStacks.environment(stack), "stop", "--connector=shop", "--delete-connector", "--yes")
                    .expect(0)
                    .text();
            await().atMost(SOON).until(() -> !database.slotIsRead("debezium"));
            database.execute(deleted.substring(deleted.indexOf("SELECT"), deleted.indexOf(");") + 1));
            assertThat(database.number("SELECT count(*) FROM pg_replication_slots"))
                    .isZero();
        } finally {
            writing = false;
        }
    }

    private Void write(OutboxTable database) {
        await().forever().pollInSameThread().until(() -> {
            written.add(UUID.fromString(database.text(INSERT.formatted(written.size() % 5 == 0 ? "NULL" : "'a'"))));
            return !writing;
        });
        return null;
    }

    private void follow(String section) throws IOException {
        settings.putAll(ConnectorVariant.settings(
                "{" + DocumentedBlocks.in(PAGE, section, "json").get(0) + "}"));
    }

    private String deploy(LocalStack stack, int exitCode, String... flags) throws IOException {
        Path file = Files.writeString(home.resolve("shop.json"), ConnectorVariant.json(settings));
        Stream<String> line = Stream.concat(Stream.of("deploy", file.toString(), "--connector=shop"), Stream.of(flags));
        return Outboxctl.run(TestStacks.environment(stack), line.toArray(String[]::new))
                .expect(exitCode)
                .text();
    }
}
