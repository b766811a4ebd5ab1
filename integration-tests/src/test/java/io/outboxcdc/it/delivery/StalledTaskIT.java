package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A task that cannot read its slot or write to a topic recovers or fails with the cause. */
class StalledTaskIT {

    private static final String NAME = OutboxPipeline.CONNECTOR;
    private static final String AT_LEAST_ONCE = "outbox-connector-at-least-once.json";

    @Test
    @Tag("full")
    void aDeletedTopicDoesNotStallTheDefaultPipeline() throws Exception {
        try (SharedPipeline shared = SharedPipeline.startWithoutConnector()) {
            deleteATopicUnderTheTask(shared.pipeline(), ConnectorVariant.shipped(AT_LEAST_ONCE));
        }
    }

    @ParameterizedTest
    @Tag("full")
    @CsvSource({"enabled, true", "disabled, true", "disabled, false"})
    void aDeletedTopicDoesNotStallSilently(String exactlyOnce, boolean setsLinger) throws Exception {
        Map<String, String> settings = ConnectorVariant.shipped(AT_LEAST_ONCE);
        if (!setsLinger) {
            settings.remove("producer.override.linger.ms");
        }
        StackOptions options = TestHome.options()
                .withBrokerSettings(Map.of("auto.create.topics.enable", "false"), Map.of())
                .withWorkerSettings(Map.of("exactly.once.source.support", exactlyOnce));
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(options)) {
            deleteATopicUnderTheTask(pipeline, settings);
        }
    }

    @Test
    @Tag("full")
    void smallRowsReachATopicWhoseLimitIsBelowTheBatchSize() throws Exception {
        try (SharedPipeline pipeline = SharedPipeline.startWithoutConnector();
                Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            TestKafka.of(pipeline.stack()).createTopic("outbox.event.small", Map.of("max.message.bytes", "8192"));
            OutboxTable outbox = new OutboxTable(pipeline.stack().postgres());
            Map<UUID, OutboxRow> rows = new LinkedHashMap<>();
            while (rows.size() < 2_000) {
                rows.put(UUID.randomUUID(), OutboxRow.of("small").payload("\"" + UUID.randomUUID() + "\""));
            }
            outbox.insertAll(rows);

            pipeline.deployConnector();

            await().atMost(SOON)
                    .untilAsserted(
                            () -> assertThat(topics.idsOf("outbox.event.small")).isEqualTo(List.copyOf(rows.keySet())));
            assertThat(pipeline.stack().connectProcess().log()).content().doesNotContain("splitting and retrying");
        }
    }

    @Test
    @Tag("full")
    void aRejectionThatTheRouterCannotForeseeNamesTopicAndEvent() throws Exception {
        try (SharedPipeline pipeline = SharedPipeline.startWithoutConnector()) {
            UUID id = new OutboxTable(pipeline.stack().postgres())
                    .insert(OutboxRow.of("large").payload('"' + "x".repeat(100_000) + '"'));
            Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
            settings.put("producer.override.max.request.size", "65536");

            pipeline.stack().connect().put(NAME, ConnectorVariant.json(settings));

            Optional<TaskFailure> failure =
                    await().atMost(SOON).until(() -> failure(pipeline.stack().connect()), Optional::isPresent);
            assertThat(failure.orElseThrow().cause()).contains("outbox.event.large", id.toString());
        }
    }

    @Test
    @Tag("full")
    void theOffsetsTopicOfAnOlderInstallationGetsSmallSegments() throws Exception {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "outbox-connect-offsets");
        try (SharedPipeline pipeline = SharedPipeline.startWithoutConnector();
                Admin admin = TestStacks.admin(pipeline.stack().bootstrapServers())) {
            admin.incrementalAlterConfigs(Map.of(
                            topic,
                            List.of(
                                    new AlterConfigOp(
                                            new ConfigEntry("segment.bytes", ""), AlterConfigOp.OpType.DELETE),
                                    new AlterConfigOp(
                                            new ConfigEntry("min.cleanable.dirty.ratio", "0.2"),
                                            AlterConfigOp.OpType.SET))))
                    .all()
                    .get();

            pipeline.deployConnector();

            await().atMost(SOON).untilAsserted(() -> {
                Config config = requireNonNull(
                        admin.describeConfigs(List.of(topic)).all().get().get(topic));
                assertThat(config.get("segment.bytes").value()).isEqualTo("4194304");
                assertThat(config.get("min.cleanable.dirty.ratio").value()).isEqualTo("0.2");
            });
        }
    }

    @Test
    @Tag("full")
    void aMissingWalSegmentFailsTheTask() throws Exception {
        try (OutboxPipeline pipeline = TestStacks.start(TestHome.options())) {
            ConnectClient connect = pipeline.stack().connect();
            OutboxTable outbox = new OutboxTable(pipeline.stack().postgres());
            awaitConfirmed(outbox);
            connect.stop(NAME);
            outbox.execute("SELECT pg_switch_wal()");
            outbox.insert(OutboxRow.of("order"));
            String segment = outbox.text("SELECT pg_walfile_name(pg_switch_wal())");
            outbox.execute("CHECKPOINT");
            Files.delete(Path.of(outbox.text("SHOW data_directory"), "pg_wal", segment));

            connect.resume(NAME);

            assertThat(awaitFailure(connect).cause()).contains(segment);
        }
    }

    @Test
    @Tag("full")
    void aSlotInvalidatedUnderTheTaskFailsIt() throws Exception {
        try (SharedPipeline pipeline = SharedPipeline.start()) {
            OutboxTable outbox = new OutboxTable(pipeline.stack().postgres());
            awaitConfirmed(outbox);

            outbox.execute("ALTER SYSTEM SET max_slot_wal_keep_size = 0");
            outbox.execute("SELECT pg_reload_conf()");
            await().atMost(SOON).until(() -> {
                outbox.execute("SELECT pg_switch_wal(); CHECKPOINT");
                return outbox.text("SELECT wal_status FROM pg_replication_slots")
                        .equals("lost");
            });

            TaskFailure failure = awaitFailure(pipeline.stack().connect());
            assertThat(failure.cause()).containsAnyOf("SLOT_LOST", "55000");
            assertThat(failure.retriable()).isFalse();
        }
    }

    private static void deleteATopicUnderTheTask(OutboxPipeline pipeline, Map<String, String> settings)
            throws Exception {
        try (Admin admin = TestStacks.admin(pipeline.stack().bootstrapServers());
                Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            ConnectClient connect = pipeline.stack().connect();
            connect.put(NAME, ConnectorVariant.json(settings));
            OutboxTable outbox = new OutboxTable(pipeline.stack().postgres());
            outbox.insert(OutboxRow.of("deleted"));
            awaitConfirmed(outbox);

            admin.deleteTopics(List.of("outbox.event.deleted")).all().get();
            UUID blocked = outbox.insert(OutboxRow.of("deleted"));
            UUID other = outbox.insert(OutboxRow.of("other"));

            String position = outbox.walPosition();
            await().atMost(SOON)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> failure(connect).isPresent() || outbox.slotHasConfirmed(position));
            failure(connect).ifPresent(failure -> {
                assertThat(failure.cause()).contains("outbox.event.deleted");
                assertThat(failure.retriable()).as("the monitor restarts it").isTrue();
                connect.restart(NAME, false);
            });
            awaitConfirmed(outbox);
            topics.await("outbox.event.deleted", blocked, SOON);
            topics.await("outbox.event.other", other, SOON);
            assertThat(topics.idsOf("outbox.event.deleted")).containsExactly(blocked);
        }
    }

    static TaskFailure awaitFailure(ConnectClient connect) {
        return await().atMost(SOON)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> failure(connect), Optional::isPresent)
                .orElseThrow();
    }

    private static void awaitConfirmed(OutboxTable outbox) throws SQLException {
        String position = outbox.walPosition();
        await().atMost(SOON).pollInterval(Duration.ofMillis(500)).until(() -> outbox.slotHasConfirmed(position));
    }

    private static Optional<TaskFailure> failure(ConnectClient connect) {
        return connect.status(NAME).stream()
                .flatMap(status -> status.tasks().stream())
                .flatMap(task -> TaskFailure.of(task.trace()).stream())
                .findFirst();
    }
}
