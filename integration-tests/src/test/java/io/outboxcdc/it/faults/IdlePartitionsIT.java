package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** An own table has no receipt. Its 720 partitions have had events, and now only one topic gets any. */
@Tag("full")
class IdlePartitionsIT {

    private static final int TOPICS = 30;
    private static final int EVENTS_PER_TOPIC = 200;
    private static final String WRITE = """
            INSERT INTO outbox (id, aggregate_type, aggregate_id, payload)
            SELECT gen_random_uuid(), 't' || type, gen_random_uuid(), '{}' FROM generate_series(?, ?) type, generate_series(1, ?)""";

    @ParameterizedTest
    @EnumSource
    void theOffsetsStaySmallAndALossInAnIdleTopicIsDetected(Profile profile) throws Exception {
        try (OutboxPipeline servers = TestStacks.startWithoutConnector(
                        TestHome.options().withWorkerSettings(profile.workerSettings()));
                RepairPipeline own = new RepairPipeline(
                        servers.stack(),
                        "own",
                        RepairPipeline.Layout.OWN_TABLE,
                        Map.of("exactly.once.support", "requested"));
                Topics topics = new Topics(servers.stack().bootstrapServers())) {
            LocalStack stack = servers.stack();
            Shard shard = own.shards.get(0);
            TestKafka.of(stack)
                    .createTopics(IntStream.rangeClosed(1, TOPICS)
                            .mapToObj(n -> new NewTopic("own.event.t" + n, 24, (short) 1))
                            .toList());
            own.execute(WRITE, 1, TOPICS, EVENTS_PER_TOPIC);
            // A backup without the commit markers would restore a transaction that never ends.
            await().atMost(SOON).until(() -> topics.records("own.event.t7").size() == EVENTS_PER_TOPIC);
            BrokerDisk.backUp(stack);
            own.execute(WRITE, 1, TOPICS, 24);
            own.awaitConfirmed(shard);

            // The second task knows the idle partitions only from the entry of the first.
            for (int task = 0; task < 2; task++) {
                stack.connect().resume(own.name);
                assertSmallOffsets(own, topics);
                own.stop(shard);
            }
            assertThat(offsets(own, topics)).last().asString().doesNotContain("own.event.t7");
            BrokerDisk.restoreTopic(stack, "own.event.t7");
            stack.connect().resume(own.name);

            await().atMost(SOON)
                    .untilAsserted(
                            () -> assertThat(stack.connect().status(own.name).toString())
                                    .contains("FAILED", "OFFSET_GAP", "own.event.t7"));
            own.run("slot recover --accept-loss").expect(0);
            assertThat(topics.idsOf("own.event.t7"))
                    .hasSize(EVENTS_PER_TOPIC + 24)
                    .doesNotHaveDuplicates();
            own.assertNoTaskFailed();
        }
    }

    private static void assertSmallOffsets(RepairPipeline own, Topics topics) throws Exception {
        own.execute(WRITE, 1, 1, 1);
        own.awaitConfirmed(own.shards.get(0));
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(offsets(own, topics)).last().asString().hasSizeLessThan(1000));
        int before = offsets(own, topics).size();
        for (int tick = 0; tick < 50; tick++) {
            own.execute(WRITE, 1, 1, 10);
            Thread.sleep(100);
        }
        own.awaitConfirmed(own.shards.get(0));

        IntSummaryStatistics bytes = offsets(own, topics).stream()
                .skip(before)
                .mapToInt(String::length)
                .summaryStatistics();
        System.out.println("Bytes per offset: " + bytes);
        assertThat(bytes.getAverage()).isBetween(1.0, 1000.0);
    }

    /** Every record of the offsets topic, in the order of their times. */
    private static List<String> offsets(RepairPipeline own, Topics topics) {
        own.assertNoTaskFailed();
        return topics.records("outbox-connect-offsets").stream()
                .sorted(Comparator.comparingLong(ConsumerRecord::timestamp))
                .map(record -> new String(record.value(), UTF_8))
                .toList();
    }
}
