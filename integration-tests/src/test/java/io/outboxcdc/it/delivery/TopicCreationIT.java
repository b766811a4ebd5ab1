package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StackSize;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** New topics on three brokers. No monitor runs, so a failed task would stay failed. */
@Tag("faults")
class TopicCreationIT {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String ORDERS = "outbox.event.order";
    private static final String INVOICES = "outbox.event.invoice";
    private static final String LETTERS = "outbox.dead-letter";

    @Test
    void waitsWhileKafkaHasTooFewBrokers() throws Exception {
        try (OutboxPipeline pipeline = TestStacks.start(TestHome.options()
                        .withSize(new StackSize(3, 1))
                        .withBrokerSettings(
                                Map.of("broker.session.timeout.ms", "9000", "broker.heartbeat.interval.ms", "2000"),
                                Map.of()));
                Admin admin = TestStacks.admin(pipeline.stack().bootstrapServers());
                Topics topics = new Topics(pipeline.stack())) {
            LocalStack stack = pipeline.stack();
            OutboxTable outbox = new OutboxTable(stack.postgres());
            topics.await(ORDERS, outbox.insert(OutboxRow.of("order")), SOON);
            await().atMost(SOON).until(() -> topics.names().contains("__debezium-heartbeat.outbox"));
            StackProcess broker = stack.brokers().get(2);

            CompletableFuture<Void> shutdown = CompletableFuture.runAsync(broker::stop, Thread.ofPlatform()::start);
            for (int type = 0; type < 20 && !shutdown.isDone(); type++) {
                topics.await("outbox.event.t" + type, outbox.insert(OutboxRow.of("t" + type)), SOON);
            }
            shutdown.get();

            // A shutdown's refusal is brief. This causes the same one until the broker starts.
            admin.unregisterBroker(3).all().get();
            outbox.execute("""
                    INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload)
                    SELECT unnest('{order,invoice,order}'::text[]), '1', 'Created', '{}'""");
            awaitWaitFor(stack, INVOICES);
            // An open transaction would time out during the wait.
            await().atMost(SOON).until(() -> topics.idsOf(ORDERS).size() == 2);
            broker.start();
            topics.await(INVOICES, outbox.insert(OutboxRow.of("invoice")), SOON);

            broker.stop();
            admin.unregisterBroker(3).all().get();
            UUID invalid = outbox.insertUnchecked(OutboxRow.of("no topic!"));
            awaitWaitFor(stack, LETTERS);
            broker.start();
            topics.await(LETTERS, invalid, SOON);

            assertThat(topics.idsOf(ORDERS)).hasSize(3).doesNotHaveDuplicates();
            assertThat(topics.idsOf(INVOICES)).hasSize(2).doesNotHaveDuplicates();
            assertThat(topics.idsOf(LETTERS)).containsExactly(invalid);
        }
    }

    private static void awaitWaitFor(LocalStack stack, String topic) {
        await().atMost(SOON).pollInterval(Duration.ofMillis(500)).until(() -> {
            throwIfFailed(stack);
            return Files.readAllLines(stack.connectProcess().log()).stream()
                    .anyMatch(line -> line.contains("is waiting") && line.contains(topic));
        });
    }

    private static void throwIfFailed(LocalStack stack) {
        stack.connect().status(OutboxPipeline.CONNECTOR).ifPresent(ReportedState::throwIfFailed);
    }
}
