package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.LocalEnvironment;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.PipelineEnvironment;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * With exactly once a batch is one Kafka transaction, and the task fails when that expires. A quota stands for all that makes
 * a batch slow, a thin line or a busy machine as well, since it is as slow on every machine.
 */
@Tag("full")
class SlowBrokerIT {

    private static final String TOPIC = "outbox.event.order";
    private static final double BYTES_PER_SECOND = 1_500_000;
    private static final Duration AT_MOST = Duration.ofMinutes(5);
    private static final int EVENTS = 700;
    private static final int RANDOM_BYTES = 75_000;

    @Test
    void aBacklogThatTakesLongerThanATransactionMayLastIsDelivered() throws Exception {
        // By default the broker looks for expired transactions every 10 s, and so misses most of them.
        Map<String, String> strict = Map.of("transaction.abort.timed.out.transaction.cleanup.interval.ms", "200");
        try (PipelineEnvironment pipeline =
                        new LocalEnvironment(TestHome.options().withBrokerSettings(strict, Map.of()));
                Topics topics = new Topics(pipeline)) {
            throttle(pipeline.bootstrapServers());
            OutboxTable outbox = new OutboxTable(pipeline.postgres());
            Map<UUID, OutboxRow> backlog = rowsThatDoNotCompress();
            outbox.insertAll(backlog);
            UUID follower = outbox.insert(OutboxRow.of("follower"));

            pipeline.deploy("outbox-connector.json");

            topics.await("outbox.event.follower", follower, AT_MOST);
            // The end of a transaction reaches its partitions one by one.
            topics.await(TOPIC, List.copyOf(backlog.keySet()).get(EVENTS - 1), AT_MOST);
            assertThat(topics.idsOf(TOPIC)).containsExactlyElementsOf(backlog.keySet());
        }
    }

    @Test
    void transactionsLargerThanTheQueueCompleteOverOneConnection() throws Exception {
        try (OutboxPipeline pipeline = TestStacks.start(TestHome.options());
                Topics topics = new Topics(pipeline.stack())) {
            throttle(pipeline.stack().bootstrapServers());
            Map<UUID, OutboxRow> rows = rowsThatDoNotCompress();
            new OutboxTable(pipeline.stack().postgres()).insertAll(rows);

            topics.await(TOPIC, List.copyOf(rows.keySet()).get(EVENTS - 1), AT_MOST);

            assertThat(topics.idsOf(TOPIC)).containsExactlyElementsOf(rows.keySet());
            assertThat(pipeline.stack().connectProcess().log()).content().doesNotContain("Reconnected to slot");
        }
    }

    @Test
    void aQuotaThatExpiresATransactionIsNamed() throws Exception {
        try (OutboxPipeline pipeline = TestStacks.start(TestHome.options());
                Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            ConnectClient connect = pipeline.stack().connect();
            TestKafka.of(pipeline.stack()).throttle("outbox", 200_000.0);
            Map<UUID, OutboxRow> rows = rowsThatDoNotCompress();

            new OutboxTable(pipeline.stack().postgres()).insertAll(rows);

            ReportedState failed = await().atMost(AT_MOST)
                    .until(() -> connect.status("outbox").orElseThrow(), ReportedState::hasFailed);
            assertThat(failed.toString()).contains("TOPIC_STALLED", "producer_byte_rate");
            TestKafka.of(pipeline.stack()).throttle("outbox", null);
            connect.restart("outbox", false);
            topics.await(TOPIC, List.copyOf(rows.keySet()).get(EVENTS - 1), AT_MOST);
            assertThat(topics.idsOf(TOPIC)).containsExactlyElementsOf(rows.keySet());
        }
    }

    private static void throttle(String brokers) throws Exception {
        new TestKafka(brokers).throttle("outbox", BYTES_PER_SECOND);
    }

    private static Map<UUID, OutboxRow> rowsThatDoNotCompress() {
        Random random = new Random(1);
        Map<UUID, OutboxRow> rows = new LinkedHashMap<>();
        byte[] bytes = new byte[RANDOM_BYTES];
        for (int n = 0; n < EVENTS; n++) {
            random.nextBytes(bytes);
            String payload = '"' + Base64.getEncoder().encodeToString(bytes) + '"';
            rows.put(UUID.randomUUID(), OutboxRow.of("order").key("o1").payload(payload));
        }
        return rows;
    }
}
