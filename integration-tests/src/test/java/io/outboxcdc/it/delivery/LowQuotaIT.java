package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.StoredBatches;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.stack.OutboxPipeline.CONNECTOR;
import static org.awaitility.Awaitility.await;

/** After one large request, a quota makes the producer pause for longer than a stalled topic may. */
@Tag("full")
class LowQuotaIT {

    private static final String TOPIC = "outbox.event.order";
    private static final Map<String, String> AT_LEAST_ONCE = Map.of("exactly.once.source.support", "disabled");
    private static final Duration LONGER_THAN_A_STALL = Duration.ofSeconds(60);

    @Test
    void theTaskWaitsAsLongAsTheBrokerAsks() throws Exception {
        try (OutboxPipeline pipeline =
                TestStacks.startWithoutConnector(TestHome.options().withWorkerSettings(AT_LEAST_ONCE))) {
            LocalStack stack = pipeline.stack();
            TestKafka kafka = TestKafka.of(stack);
            kafka.createTopic(TOPIC, Map.of());
            try (SequencedEvents events = new SequencedEvents(stack, stack.postgres(), TOPIC, 10, 1_000)) {
                events.write(7_000);
                kafka.throttle(CONNECTOR, 200_000.0);
                stack.connect().put(CONNECTOR, ConnectorVariant.json(GrowingBatchesFaultsIT.settings(stack)));
                await().atMost(SOON).until(() -> StoredBatches.largest(stack, TOPIC) > 300_000);

                kafka.throttle(CONNECTOR, 30_000.0);

                await().during(LONGER_THAN_A_STALL).atMost(SOON).until(() -> {
                    stack.connect().status(CONNECTOR).orElseThrow().throwIfFailed();
                    return true;
                });
                kafka.throttle(CONNECTOR, null);
                events.assertAllArriveOnce();
            }
        }
    }
}
