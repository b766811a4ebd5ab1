package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.stack.LocalStack;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

import static io.outboxcdc.it.faults.AuditedPipeline.SOON;
import static io.outboxcdc.it.faults.KafkaIncident.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Losses that no position shows, and healthy pipelines that resemble them. */
class AuditIT {

    private static final String INSERT = "INSERT INTO outbox (aggregate_type, aggregate_id, payload, headers) ";

    private static final Map<String, String> FILTER = Map.of(
            "transforms", "outbox,drop",
            "transforms.drop.type", "org.apache.kafka.connect.transforms.Filter",
            "transforms.drop.predicate", "internal",
            "predicates", "internal",
            "predicates.internal.type", "org.apache.kafka.connect.transforms.predicates.TopicNameMatches",
            "predicates.internal.pattern", "outbox.event.internal");

    @TempDir
    Path folder;

    @Test
    @Tag("full")
    void skippedEventsAreNamedAndRepaired() throws Exception {
        try (SharedPipeline shared = SharedPipeline.start();
                AuditedPipeline audited = new AuditedPipeline(shared.stack(), folder)) {
            audited.incident.write(2);
            audited.withPublication("SET (publish = 'update')", events("order", 10), "SET (publish = 'insert')");
            audited.incident.write(2);

            audited.assertNoticedAndRepaired(10);

            assertThat(audited.run(0, "status")).containsPattern("Audit +HEALTHY");
        }
    }

    @Test
    @Tag("full")
    void deletedTopicAndThenOneEventInAHundredThousand() throws Exception {
        try (SharedPipeline shared = SharedPipeline.start();
                AuditedPipeline audited = new AuditedPipeline(shared.stack(), folder)) {
            audited.incident.deliver(4);
            audited.assertNoAlarm();
            shared.stack().connect().stop("outbox");
            audited.incident.deleteTopics(TOPIC);
            shared.stack().connect().resume("outbox");
            audited.incident.write(2);
            audited.assertNoticedAndRepaired(20);

            String key = "'k" + (1 + new Random(Long.getLong("audit.seed", 1)).nextInt(100_000)) + "'";
            audited.withPublication(
                    "SET TABLE outbox WHERE (aggregate_id <> " + key + ")",
                    INSERT + "SELECT 'order', 'k' || n, '{}', NULL FROM generate_series(1, 100000) n",
                    "SET TABLE outbox");
            assertThat(audited.assertNoticedAndRepaired(1))
                    .contains(audited.incident.query("SELECT id FROM outbox WHERE aggregate_id = " + key));
        }
    }

    /** Debezium's class keeps no receipt. */
    @Test
    @Tag("full")
    void restoredBrokerUnderDebeziumsOwnClass() throws Exception {
        try (FaultStack stack = FaultStack.start(Profile.EXACTLY_ONCE)) {
            stack.deployAnew(ConnectorVariant.debeziumsClass(Map.of()));
            try (AuditedPipeline audited = new AuditedPipeline(stack.stack(), folder)) {
                audited.incident.deliver(20);
                BrokerDisk.backUp(stack.stack());
                audited.incident.deliver(20);
                audited.assertNoAlarm();
                stack.worker().stop();
                BrokerDisk.restore(stack.stack());
                // Enough to refill the lost offsets.
                audited.incident.write(60);
                stack.worker().start();

                audited.assertNoticedAndRepaired(100);

                // Kafka keeps the connector's offset, and loses only the last events before a crash.
                BrokerDisk.backUp(stack.stack());
                audited.incident.write(3);
                audited.awaitAudited();
                stack.worker().kill();
                BrokerDisk.restoreTopic(stack.stack(), TOPIC);
                stack.worker().start();
                audited.assertNoticedAndRepaired(15);
            }
        }
    }

    @Test
    @Tag("full")
    void ordinaryOperationRaisesNoAlarm() throws Exception {
        try (SharedPipeline shared = SharedPipeline.startWithoutConnector()) {
            LocalStack stack = shared.stack();
            stack.connect()
                    .put(
                            "outbox",
                            Profile.EXACTLY_ONCE.configuration(Map.of(
                                    "transforms.outbox.on.invalid.event", "hold",
                                    "transforms", "outbox,drop",
                                    "transforms.drop.type", "org.apache.kafka.connect.transforms.Filter",
                                    "transforms.drop.predicate", "internal",
                                    "predicates", "internal",
                                    "predicates.internal.type",
                                            "org.apache.kafka.connect.transforms.predicates.TopicNameMatches",
                                    "predicates.internal.pattern", "outbox.event.internal")));
            new OutboxTable(stack.postgres()).dropAllChecks();
            try (AuditedPipeline audited = new AuditedPipeline(stack, folder)) {
                longTransactionAndBacklog(stack, audited);
                holdDiscardAndReplay(audited);
                cleanupWhileTheMonitorIsDown(audited);
                audited.incident.write(5);
                FaultStack.killAndStart(stack.postgresProcess().orElseThrow());
                audited.incident.write(5);
                audited.assertNoAlarm();
            }
        }
    }

    @Test
    @Tag("full")
    void aFilterThatTheMonitorNeverSawIsNotALossButARestartExcusesNothing() throws Exception {
        try (SharedPipeline shared = SharedPipeline.start();
                AuditedPipeline audited = new AuditedPipeline(shared.stack(), folder)) {
            audited.stopMonitor();
            redeploy(shared.stack(), FILTER);
            audited.execute(events("internal", 3));
            audited.incident.deliver(1);
            redeploy(shared.stack(), Map.of());
            audited.startMonitor();
            audited.assertNoAlarm();
            assertThat(audited.run(0, "audit list")).contains("3 unverified of type internal");

            audited.stopMonitor();
            audited.withPublication("SET (publish = 'update')", events("order", 2), "SET (publish = 'insert')");
            audited.incident.deliver(1);
            redeploy(shared.stack(), Map.of("poll.interval.ms", "77"));
            audited.startMonitor();
            audited.awaitAudited();
            assertThat(audited.incident.query("SELECT count(*) FROM outbox_audit_event WHERE state = 'missing'"))
                    .isEqualTo("2");
        }
    }

    @Test
    @Tag("full")
    void deployReportsATemporaryFilterUnderDebeziumsOwnClass() throws Exception {
        Map<String, String> plain = ConnectorVariant.debeziumsClass(Map.of());
        Map<String, String> filtering = new HashMap<>(FILTER);
        filtering.putAll(plain);
        try (SharedPipeline shared = SharedPipeline.startWithoutConnector()) {
            redeploy(shared.stack(), plain);
            try (AuditedPipeline audited = new AuditedPipeline(shared.stack(), folder)) {
                audited.stopMonitor();
                deploy(audited, filtering);
                audited.execute(events("internal", 3));
                audited.incident.deliver(1);
                deploy(audited, plain);
                audited.startMonitor();

                audited.assertNoAlarm();
                assertThat(audited.run(0, "audit list")).contains("3 unverified of type internal");
            }
        }
    }

    private void deploy(AuditedPipeline audited, Map<String, String> overrides) throws IOException {
        Path file = folder.resolve("connector.json");
        Files.writeString(file, Profile.EXACTLY_ONCE.configuration(overrides));
        audited.run(0, "deploy --connector outbox " + file);
    }

    private static void redeploy(LocalStack stack, Map<String, String> overrides) {
        ConnectCalls.startTask(
                stack, () -> stack.connect().put("outbox", Profile.EXACTLY_ONCE.configuration(overrides)), SOON);
    }

    private static void longTransactionAndBacklog(LocalStack stack, AuditedPipeline audited) throws Exception {
        try (Connection writer = stack.postgres().connect()) {
            writer.setAutoCommit(false);
            FaultStack.insert(writer, "order", "slow", 5);
            audited.execute(events("order", 10) + ";" + events("internal", 10));
            await().atMost(SOON).until(() -> audited.obstacle().contains("transaction"));
            stack.connect().stop("outbox");
            writer.commit();
        }
        audited.execute(events("order", 2000));
        await().atMost(SOON).until(() -> audited.obstacle().contains("slot"));
        stack.connect().resume("outbox");
        audited.assertNoAlarm();
        assertThat(audited.incident.query("SELECT max(verified) FROM outbox_audit_mark"))
                .isEqualTo("2015");
    }

    private static void holdDiscardAndReplay(AuditedPipeline audited) throws Exception {
        String letter = audited.incident.query(INSERT + "VALUES ('order', 'o1', '{}', '[]') RETURNING id");
        audited.execute(events("order", 3));
        audited.assertNoAlarm();
        assertThat(audited.incident.query("SELECT count(*) FROM outbox_audit_event WHERE state = 'held'"))
                .isEqualTo("3");
        audited.run(0, "deadletters discard " + letter + " --yes");
        audited.run(0, "replay --aggregate-type order --aggregate-id slow --yes");
        audited.assertNoAlarm();
    }

    private static void cleanupWhileTheMonitorIsDown(AuditedPipeline audited) throws Exception {
        audited.stopMonitor();
        try (Admin admin = audited.incident.admin()) {
            admin.createTopics(List.of(
                            new NewTopic("outbox.event.brief", 1, (short) 1).configs(Map.of("retention.ms", "1000")),
                            new NewTopic("outbox.event.state", 1, (short) 1)
                                    .configs(Map.of(
                                            "cleanup.policy",
                                            "compact",
                                            "segment.ms",
                                            "100",
                                            "min.cleanable.dirty.ratio",
                                            "0"))))
                    .all()
                    .get();
            audited.execute(events("brief", 10) + ";" + events("state", 10) + ";" + events("order", 10));
            // The cleaner skips the active segment.
            TopicPartition state = new TopicPartition("outbox.event.state", 0);
            await().atMost(SOON).pollInterval(Duration.ofSeconds(2)).until(() -> {
                audited.execute(events("state", 1));
                return admin.listOffsets(Map.of(state, OffsetSpec.forTimestamp(0)))
                                .partitionResult(state)
                                .get()
                                .offset()
                        > 0;
            });
            // As the broker does at its next retention check, which can be minutes away.
            admin.deleteRecords(Map.of(new TopicPartition("outbox.event.brief", 0), RecordsToDelete.beforeOffset(-1)))
                    .all()
                    .get();
        }
        audited.startMonitor();
        audited.assertNoAlarm();
        assertThat(audited.run(0, "status"))
                .containsPattern("Audit +NOT_MONITORED")
                .contains("outbox.event.brief", "outbox.event.state");
    }

    private static String events(String type, int count) {
        return INSERT + "SELECT '" + type + "', 'o1', '{}', NULL FROM generate_series(1, " + count + ")";
    }
}
