package io.outboxcdc.it;

import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.stack.ConnectRest;
import io.outboxcdc.stack.GivenDatabaseConsent;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StartupProgress;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A task that cannot write to a topic recovers or fails with the cause. */
@Tag("full")
class StalledTaskIT {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String NAME = OutboxPipeline.CONNECTOR;

    @ParameterizedTest
    @CsvSource({"enabled, true", "enabled, false", "disabled, false"})
    void aDeletedTopicDoesNotStallSilently(String exactlyOnce, String autoCreate) throws Exception {
        StackOptions options = TestHome.options()
                .withBrokerSettings(Map.of("auto.create.topics.enable", autoCreate), Map.of())
                .withWorkerSettings(Map.of("exactly.once.source.support", exactlyOnce));
        try (OutboxPipeline pipeline = OutboxPipeline.startWithoutConnector(
                        options, GivenDatabaseConsent.NONE, StartupProgress.SILENT);
                Admin admin = admin(pipeline.stack());
                Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            ConnectRest connect = pipeline.stack().connect();
            connect.put(NAME, ConnectorVariant.json(ConnectorVariant.shipped("outbox-connector-at-least-once.json")));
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
                connect.restart(NAME);
            });
            awaitConfirmed(outbox);
            topics.await("outbox.event.deleted", blocked, SOON);
            topics.await("outbox.event.other", other, SOON);
            assertThat(topics.idsOf("outbox.event.deleted")).containsExactly(blocked);
        }
    }

    @Test
    void smallRowsReachATopicWhoseLimitIsBelowTheBatchSize() throws Exception {
        try (SharedPipeline pipeline = SharedPipeline.startWithoutConnector();
                Admin admin = admin(pipeline.stack());
                Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            admin.createTopics(List.of(new NewTopic("outbox.event.small", 1, (short) 1)
                            .configs(Map.of("max.message.bytes", "8192"))))
                    .all()
                    .get();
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
    void theOffsetsTopicOfAnOlderInstallationGetsSmallSegments() throws Exception {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "outbox-connect-offsets");
        try (SharedPipeline pipeline = SharedPipeline.startWithoutConnector();
                Admin admin = admin(pipeline.stack())) {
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

    private static void awaitConfirmed(OutboxTable outbox) throws SQLException {
        String position = outbox.walPosition();
        await().atMost(SOON).pollInterval(Duration.ofMillis(500)).until(() -> outbox.slotHasConfirmed(position));
    }

    private static Optional<TaskFailure> failure(ConnectRest connect) {
        return connect.status(NAME).stream()
                .flatMap(status -> status.tasks().stream())
                .flatMap(task -> TaskFailure.of(task.trace()).stream())
                .findFirst();
    }

    private static Admin admin(LocalStack stack) {
        return Admin.create(Map.of("bootstrap.servers", stack.bootstrapServers()));
    }
}
