package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.StoredBatches;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.stack.OutboxPipeline.CONNECTOR;
import static org.awaitility.Awaitility.await;

/** The README's file grows its batches. {@link GrowingBatchesFaultsIT} disturbs them. */
@Tag("ci")
class GrowingBatchesIT extends OnSharedPipeline {

    private static final String TOPIC = "outbox.event.order";

    @Test
    void aBacklogTravelsInLargeBatches() throws Exception {
        LocalStack stack = pipeline.stack();
        kafka().createTopic(TOPIC, Map.of());
        try (SequencedEvents events = new SequencedEvents(stack, stack.postgres(), TOPIC, 10, 1_000)) {
            events.write(6_000);
            // The quota keeps records waiting in the producer.
            kafka().throttle(CONNECTOR, 200_000.0);
            try {
                connect().put(CONNECTOR, ConnectorVariant.json(GrowingBatchesFaultsIT.settings(stack)));

                await().atMost(SOON).until(() -> StoredBatches.largest(stack, TOPIC) > 100_000);
            } finally {
                kafka().throttle(CONNECTOR, null);
            }
            events.assertAllArriveOnce();
        }
    }
}
