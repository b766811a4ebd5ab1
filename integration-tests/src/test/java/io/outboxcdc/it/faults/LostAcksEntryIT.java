package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.sql.internal.task.AcksEntry;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Kafka loses events of an own table together with the only entry that lists them, and keeps the connector's position. */
@Tag("full")
class LostAcksEntryIT {

    private static final String TOPIC = "own.event.wide";
    private static final String OFFSETS = "outbox-connect-offsets";
    private static final int EVENTS = 720;

    @ParameterizedTest
    @EnumSource
    void aKilledWorkerResumesButAnEarlierEntryIsAGapThatARecoveryFills(Profile profile) throws Exception {
        Map<String, String> worker = new HashMap<>(profile.workerSettings());
        worker.put("offset.storage.partitions", "25");
        try (OutboxPipeline servers =
                        TestStacks.startWithoutConnector(TestHome.options().withWorkerSettings(worker));
                RepairPipeline own = new RepairPipeline(
                        servers.stack(),
                        "own",
                        RepairPipeline.Layout.OWN_TABLE,
                        Map.of("exactly.once.support", "requested"));
                Topics topics = new Topics(servers.stack().bootstrapServers())) {
            LocalStack stack = servers.stack();
            Shard shard = own.shards.get(0);
            TestKafka.of(stack).createTopics(List.of(new NewTopic(TOPIC, 72, (short) 1)));
            writeUntilIdle(own);
            // A backup without the commit markers would restore a transaction that never ends.
            own.stop(shard);
            BrokerDisk.backUp(stack);
            stack.connect().resume(own.name);
            writeUntilIdle(own);
            stack.connectProcess().kill();
            stack.connectProcess().start();
            own.execute("SELECT pg_current_xact_id()");
            own.awaitConfirmed(shard);
            awaitIdle(own);
            int entry = partitionOf(topics, AcksEntry.PARTITION_KEY);
            assertThat(entry).isNotEqualTo(partitionOf(topics, "server"));

            stack.connectProcess().stop();
            BrokerDisk.restorePartitions(stack, TOPIC + "-*", OFFSETS + "-" + entry);
            stack.connectProcess().start();

            assertThat(topics.idsOf(TOPIC)).hasSize(EVENTS);
            await().atMost(SOON)
                    .ignoreExceptions()
                    .untilAsserted(
                            () -> assertThat(stack.connect().status(own.name).toString())
                                    .contains("FAILED", "OFFSET_GAP", AcksEntry.PARTITION_KEY));
            own.run("slot recover --accept-loss").expect(0);
            assertThat(topics.idsOf(TOPIC)).hasSize(2 * EVENTS).doesNotHaveDuplicates();
            own.assertNoTaskFailed();
        }
    }

    private static void writeUntilIdle(RepairPipeline own) throws Exception {
        own.execute("""
                INSERT INTO outbox (id, aggregate_type, aggregate_id, payload)
                SELECT gen_random_uuid(), 'wide', gen_random_uuid(), '{}' FROM generate_series(1, ?)""", EVENTS);
        own.awaitConfirmed(own.shards.get(0));
        awaitIdle(own);
    }

    /** Returns once only the entry lists the topic. */
    private static void awaitIdle(RepairPipeline own) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(ConnectCalls.offsets(own.stack.connect(), own.name)
                                .orElseThrow())
                        .containsPattern("\"outbox_acks\":\"\\+\\d*\""));
    }

    private static int partitionOf(Topics topics, String sourcePartitionKey) {
        return topics.records(OFFSETS).stream()
                .filter(record -> new String(record.key(), UTF_8).contains('"' + sourcePartitionKey + '"'))
                .map(ConsumerRecord::partition)
                .findFirst()
                .orElseThrow();
    }
}
