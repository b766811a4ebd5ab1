package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StartupProgress;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.guides.StockConnector.TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Follows the switch guide under writes, on an at-least-once worker, with Debezium's defaults and none of our SQL. */
@Tag("full")
class SwitchGuideIT {

    private static final String COMPATIBLE = "transforms.outbox.stock.compatible";

    private final List<UUID> written = new CopyOnWriteArrayList<>();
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
            OutboxTable database = new OutboxTable(stack.postgres());
            StockConnector connector = StockConnector.start(stack, home);
            Map<String, String> settings = connector.settings();
            FutureTask<Void> writer = new FutureTask<>(() -> write(connector));
            new Thread(writer).start();
            await().atMost(SOON).until(() -> !topics.records(TOPIC).isEmpty() && database.slotIsRead("debezium"));

            connector.follow("Switch");
            settings.remove(COMPATIBLE);
            assertThat(connector.deploy(0, "--dry-run"))
                    .contains("[SWITCH_INVALID_ROWS]", "[SWITCH_NULL_PAYLOAD]", "[SWITCH_RECORD_SIZE]", COMPATIBLE)
                    .doesNotContain("[SWITCH_NULL_KEY]", "[SWITCH_EXPANSION]");

            database.execute("ALTER TABLE events ALTER aggregateid DROP NOT NULL");
            settings.put("transforms.outbox.table.expand.json.payload", "true");
            assertThat(connector.deploy(0, "--dry-run")).contains("[SWITCH_NULL_KEY]", "[SWITCH_EXPANSION]");
            settings.remove("transforms.outbox.table.expand.json.payload");

            connector.follow("Switch");
            assertThat(connector.deploy(0)).contains("shop delivers").doesNotContain("[SWITCH_");
            for (String key : List.of("''", "NULL")) {
                topics.await("outbox.event.Keyless", connector.insert("Keyless", key, "'a'"), SOON);
            }
            assertThat(topics.records("outbox.event.Keyless"))
                    .extracting(ConsumerRecord::key)
                    .containsExactly(new byte[0], null);

            settings.remove(COMPATIBLE);
            connector.follow("Roll back");
            connector.follow("Keep Debezium's connector class");
            assertThat(connector.deploy(1)).contains("is not deployed", "[HEARTBEAT_REJECTED]");
            assertThat(connector.deploy(1, "--accept=HEARTBEAT_REJECTED")).contains("has failed");
            connector.follow("Exempt heartbeats from a transform");
            assertThat(connector.deploy(0)).contains("shop delivers");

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

    private Void write(StockConnector connector) {
        await().forever().pollInSameThread().until(() -> {
            written.add(connector.insert(written.size() % 5 == 0 ? "NULL" : "'a'"));
            return !writing;
        });
        return null;
    }
}
