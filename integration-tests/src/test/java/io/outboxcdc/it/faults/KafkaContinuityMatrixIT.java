package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StartupProgress;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.faults.KafkaIncident.TOPIC;
import static io.outboxcdc.it.faults.OffsetCollection.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Kafka's side of {@link ContinuityMatrixIT}. Each state ends in full delivery, or in a failed task that {@code slot recover} repairs. */
@Tag("faults")
class KafkaContinuityMatrixIT {

    private static final String OFFSETS = "outbox-connect-offsets";

    @Test
    void aRestoredBrokerDiskFailsTheTaskAndIsRecovered() throws Exception {
        try (FaultStack stack = FaultStack.start(Profile.EXACTLY_ONCE)) {
            restoreWhileTheWorkerIsStopped(KafkaIncident.on(stack, Profile.EXACTLY_ONCE), 20);
        }
    }

    @ParameterizedTest
    @EnumSource
    void restoredDisksWithHundredsOfPartitions(Profile profile) throws Exception {
        try (FaultStack stack = FaultStack.start(profile)) {
            KafkaIncident incident = KafkaIncident.on(stack, profile);
            create(incident, new NewTopic(TOPIC, 300, (short) 1));
            restoreWhileTheWorkerIsStopped(incident, 600);

            // A running task overwrites the restored offset with a current one.
            BrokerDisk.backUp(stack.stack());
            incident.deliver(600);
            BrokerDisk.restore(stack.stack());
            incident.awaitSuspendedRetention();
            FaultStack.killAndStart(stack.worker());
            incident.assertGapAndRecover();
        }
    }

    @ParameterizedTest
    @EnumSource
    void lostOffsetsAndMoves(Profile profile) throws Exception {
        try (FaultStack stack = FaultStack.start(profile)) {
            KafkaIncident incident = KafkaIncident.on(stack, profile);
            incident.deliver(20);

            // A new Connect cluster, after a clean stop and a change of every partition's leader epoch.
            stack.worker().stop();
            FaultStack.killAndStart(stack.broker());
            incident.deleteTopics(OFFSETS, "outbox-connect-configs", "outbox-connect-status");
            incident.write(20);
            stack.worker().start();
            incident.deployedTo(stack.stack(), "outbox").assertDelivered();

            // The offsets topic is lost in a crash.
            stack.worker().kill();
            incident.deleteTopics(OFFSETS);
            incident.write(20);
            stack.worker().start();
            incident.assertGapAndRecover();

            // Another connector takes the slot.
            stack.stack().connect().stop("outbox");
            stack.stack().connect().delete("outbox");
            incident.write(20);
            incident.deployedTo(stack.stack(), "renamed").assertGapOfNewReaderAndRecover();

            // A new Kafka cluster.
            stack.worker().stop();
            stack.broker().kill();
            try (LocalStack other = LocalStack.start(
                    TestHome.options()
                            .withGivenPostgres(stack.stack().postgres())
                            .withWorkerSettings(profile.workerSettings()),
                    StartupProgress.SILENT)) {
                incident.deployedTo(other, "renamed").assertGapAndRecordMove();
            }
        }
    }

    /** As in a power failure: the offset survives, and the receipt is older than the records that one topic loses. */
    @ParameterizedTest
    @EnumSource
    void lossOfTheLastRecordsBeforeAWorkerCrash(Profile profile) throws Exception {
        try (FaultStack stack = FaultStack.start(profile)) {
            KafkaIncident incident = KafkaIncident.on(stack, profile);
            create(incident, new NewTopic(TOPIC, 30, (short) 1));
            incident.deliver(60);
            BrokerDisk.backUp(stack.stack());
            crashBeforeTheNextReceipt(incident);
            BrokerDisk.restoreTopic(stack.stack(), TOPIC);
            stack.worker().start();
            String now = incident.query("SELECT pg_current_wal_insert_lsn()");
            await().atMost(SOON)
                    .failFast(
                            "the task has passed the gap",
                            () -> incident.query("SELECT confirmed_flush_lsn > '" + now + "' FROM pg_replication_slots")
                                    .equals("t"))
                    .until(() -> incident.failure().contains("OFFSET_GAP:"));
            incident.assertGapAndRecover();

            // The same crashes, without a loss.
            crashBeforeTheNextReceipt(incident);
            FaultStack.killAndStart(stack.broker());
            stack.worker().start();
            incident.deliver(1);
        }
    }

    /** Kafka loses a dead letter whose aggregate is still held in the database. */
    @Test
    void heldEventsSurviveARestoredDisk() throws Exception {
        try (FaultStack stack = FaultStack.start(Profile.EXACTLY_ONCE)) {
            KafkaIncident incident = KafkaIncident.on(stack, Profile.EXACTLY_ONCE);
            stack.deployAnew(Map.of(
                    "transforms.outbox.on.invalid.event", "hold", "transforms.outbox.max.record.bytes", "20000"));
            incident.deliver(5);
            BrokerDisk.backUp(stack.stack());
            incident.committed().get("o0").add(UUID.fromString(stack.text("""
        INSERT INTO outbox (id, aggregate_type, aggregate_id, payload)
        VALUES (gen_random_uuid(), 'order', 'o0', to_jsonb(repeat('x', 30000))) RETURNING id""")));
            incident.write(5);
            stack.awaitConfirmed();
            stack.worker().stop();
            BrokerDisk.restore(stack.stack());
            stack.worker().start();
            await().atMost(SOON).until(() -> incident.failure().contains("OFFSET_GAP:"));

            CommandResult recovery = incident.outboxctl("slot", "recover", "--yes");
            assertThat(incident.inKafka().get("o1")).as(recovery::text).hasSize(10);
            assertThat(incident.inKafka().get("o0")).as(recovery::text).hasSize(5);
            stack.deployAnew(Map.of("transforms.outbox.on.invalid.event", "hold"));
            incident.outboxctl("deadletters", "redrive", "--all", "--yes").expect(0);

            incident.deliver(5);
        }
    }

    /** The offset survives, and another producer refills the partition, so only its leader epochs show the loss. */
    @ParameterizedTest
    @EnumSource
    void uncleanElectionOnOneEventPartition(Profile profile) throws Exception {
        try (FaultStack stack = FaultStack.start(profile, new StackSize(3, 1))) {
            KafkaIncident incident = KafkaIncident.on(stack, profile);
            StackProcess leader = stack.brokers().get(1);
            StackProcess follower = stack.brokers().get(2);
            create(
                    incident,
                    new NewTopic(TOPIC, Map.of(0, List.of(2, 3), 1, List.of(1, 3)))
                            .configs(Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true")));
            incident.deliver(20);
            follower.stop();
            incident.deliver(20);
            stack.worker().stop();

            leader.kill();
            follower.start();
            awaitLeader(incident, 3);
            leader.start();
            assertThat(incident.inKafka()).isNotEqualTo(incident.committed());
            refill(stack.stack());
            incident.write(20);
            stack.worker().start();

            incident.assertGapAndRecover();
        }
    }

    @Test
    void aRestartClearsALossOnlyIfTheRecordsAreBack() throws Exception {
        try (FaultStack stack = FaultStack.start(Profile.EXACTLY_ONCE)) {
            KafkaIncident incident = KafkaIncident.on(stack, Profile.EXACTLY_ONCE);
            create(incident, new NewTopic(TOPIC, 1, (short) 1));
            incident.deliver(5);
            BrokerDisk.backUp(stack.stack());
            incident.deliver(5);
            BrokerDisk.restoreTopic(stack.stack(), TOPIC);
            await().atMost(SOON).until(() -> incident.failure().contains("OFFSET_GAP:"));

            refill(stack.stack());
            restartFailedTask(stack);
            await().atMost(SOON).until(() -> incident.failure().contains("OFFSET_GAP:"));

            BrokerDisk.undoRestoreOfTopic(stack.stack(), TOPIC);
            incident.write(5);
            restartFailedTask(stack);
            await().atMost(Duration.ofMinutes(1)).until(() -> incident.inKafka().equals(incident.committed()));
            assertThat(incident.query("SELECT receipt -> 'loss' IS NULL FROM outbox_slot"))
                    .isEqualTo("t");

            incident.outboxctl("slot", "recover", "--yes").expect(0);
            incident.deliver(1);
        }
    }

    /** The stop comes before a heartbeat has ended the last transaction, and the crash takes the slot back. */
    @ParameterizedTest
    @EnumSource
    void deletedOffsetResumesExactlyAfterACleanStop(Profile profile) throws Exception {
        try (FaultStack stack = FaultStack.start(profile)) {
            KafkaIncident incident = KafkaIncident.on(stack, profile);
            stack.execute("ALTER ROLE outbox_cdc SET default_transaction_read_only = on");
            stack.restartConnector();
            incident.deliver(20);
            stack.deployAnew(Map.of("heartbeat.interval.ms", "600000"));
            incident.write(20);
            await().atMost(SOON).until(() -> incident.inKafka().equals(incident.committed()));
            stack.stack().connect().stop("outbox");
            stack.awaitNoReader();
            assertThat(ConnectCalls.offsets(stack.stack().connect(), "outbox").orElseThrow())
                    .contains("INSERT");

            stack.stack().connect().deleteOffsets("outbox");
            FaultStack.killAndStart(stack.postgres());
            stack.put(Map.of());
            stack.stack().connect().resume("outbox");

            incident.deliver(1);
        }
    }

    private static void restoreWhileTheWorkerIsStopped(KafkaIncident incident, int aggregates) throws Exception {
        incident.deliver(aggregates);
        BrokerDisk.backUp(incident.stack());
        incident.deliver(aggregates);
        incident.stack().connectProcess().stop();
        BrokerDisk.restore(incident.stack());
        incident.write(1);
        incident.stack().connectProcess().start();
        incident.assertGapAndRecover();
    }

    /** Stopping also clears the failed status. */
    private static void restartFailedTask(FaultStack stack) {
        stack.stack().connect().stop("outbox");
        stack.stack().connect().resume("outbox");
    }

    private static void crashBeforeTheNextReceipt(KafkaIncident incident) throws Exception {
        try (Connection blocker = incident.stack().postgres().connect();
                Statement statement = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            statement.execute("SELECT FROM outbox_slot FOR UPDATE");
            incident.deliver(1);
            incident.stack().connectProcess().kill();
            await().until(() -> incident.query("SELECT count(*) FROM pg_locks WHERE NOT granted")
                    .equals("0"));
        }
    }

    static void create(KafkaIncident incident, NewTopic topic) throws Exception {
        TestKafka.of(incident.stack()).createTopics(List.of(topic));
    }

    /** Asks with a new client each time, because one that has reached an isolated broker keeps getting its stale answer. */
    static void awaitLeader(KafkaIncident incident, int broker) {
        await().atMost(SOON).ignoreExceptions().until(() -> {
            try (Admin admin = incident.admin()) {
                Node leader = admin.describeTopics(List.of(TOPIC))
                        .allTopicNames()
                        .get()
                        .get(TOPIC)
                        .partitions()
                        .get(0)
                        .leader();
                return leader != null && leader.id() == broker;
            }
        });
    }

    /** With aborted records, which take offsets but are not read. */
    @SuppressWarnings("FutureReturnValueIgnored") // flushed
    private static void refill(LocalStack stack) {
        try (KafkaProducer<String, String> other = TestKafka.of(stack).producer(Map.of("transactional.id", "other"))) {
            other.initTransactions();
            other.beginTransaction();
            for (int n = 0; n < 500; n++) {
                other.send(new ProducerRecord<>(TOPIC, 0, "other", ""));
            }
            other.flush();
            other.abortTransaction();
        }
    }
}
