package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** Ten connectors with the README's file outlast an outage of Kafka, on an at-least-once worker that exits when its heap is full. */
@Tag("full")
class TenTasksIT {

    /** Each task's buffer could take all of these, but the heap cannot. */
    private static final int BACKLOG = 21_000;

    @Test
    void fitTheHeapWhileKafkaIsDown() throws Exception {
        Map<String, String> worker = Map.of("exactly.once.source.support", "disabled");
        SharedPipeline.stopIdle();
        try (OutboxPipeline pipeline =
                        TestStacks.startWithoutConnector(TestHome.options().withWorkerSettings(worker));
                Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            LocalStack stack = pipeline.stack();
            SharedBacklog backlog = new SharedBacklog(stack, 10);
            // The shares of queues and producers are fractions of the heap, so a larger heap fits too.
            assertThat(backlog.workerCommand()).contains("-Xmx320m", "-XX:+ExitOnOutOfMemoryError");
            TestKafka.of(stack)
                    .createTopics(ManyPartitions.TOPICS.stream()
                            .map(topic -> new NewTopic(topic, 1, (short) 1))
                            .toList());
            Map<String, String> file = GrowingBatchesFaultsIT.settings(stack);
            // A request that times out is then retried without duplicates, which the count would reject.
            file.put("producer.override.enable.idempotence", "true");
            backlog.deploy(file);
            // A task that knows its topics sends to them without waiting for Kafka.
            backlog.write(0, 1_000);
            backlog.awaitDelivery();

            // A hung broker is the worst case. After a stopped one, sends soon wait for metadata and take no memory.
            stack.kafkaProcess().freeze();
            try {
                backlog.write(1_000, BACKLOG);
                backlog.awaitThreadsIn("BatchingSender.send(");
            } finally {
                stack.kafkaProcess().thaw();
            }
            backlog.awaitDelivery();

            assertThat(ManyPartitions.countInOrder(topics, backlog::connectorOf))
                    .hasSize(10)
                    .allSatisfy((connector, events) -> assertThat(events).isEqualTo(BACKLOG));
        }
    }

    @Test
    void largeEventsFitTheHeapWithoutAByteLimitInTheFile() throws Exception {
        SharedPipeline.stopIdle();
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(TestHome.options());
                Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            LocalStack stack = pipeline.stack();
            OutboxTable outbox = new OutboxTable(stack.postgres());
            SharedBacklog backlog = new SharedBacklog(stack, 1);
            Map<String, String> file = GrowingBatchesFaultsIT.settings(stack);
            assertThat(file).doesNotContainKey("max.queue.size.in.bytes");
            backlog.deploy(file);
            topics.await("outbox.event.large", outbox.insert(OutboxRow.of("large")), Duration.ofMinutes(2));

            stack.kafkaProcess().freeze();
            try {
                // More than the whole heap, and far fewer than max.queue.size.
                outbox.execute("INSERT INTO outbox (aggregate_type, aggregate_id, payload)"
                        + " SELECT 'large', n, to_jsonb(repeat('x', 900000)) FROM generate_series(1, 400) n");
                backlog.awaitFullQueues();
            } finally {
                stack.kafkaProcess().thaw();
            }

            backlog.awaitDelivery();
            assertThat(Set.copyOf(topics.idsOf("outbox.event.large"))).hasSize(401);
        }
    }
}
