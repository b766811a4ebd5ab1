package io.outboxcdc.it.relay;

import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.StoredBatches;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The relay's producer batches grow with a backlog. */
@Tag("full")
class RelayBatchesIT extends OnRelayStack {

    private static final String TOPIC = "outbox.event.order";

    @AfterEach
    void reset() throws Exception {
        stack.stopRelays();
        outbox.execute("DELETE FROM outbox");
        try (Admin admin = TestKafka.of(stack.parts()).admin()) {
            admin.deleteTopics(List.of(TOPIC)).all().get();
            await().atMost(TestStacks.SOON)
                    .until(() -> !admin.listTopics().names().get().contains(TOPIC));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "delivery.guarantee, exactly-once, 1048588, 100000, 524288",
        "delivery.guarantee, at-least-once, 1048588, 100000, 524288",
        "delivery.guarantee, at-least-once, 200000, 65537, 100000",
        "kafka.batch.size, 65536, 1048588, 1, 65536"
    })
    void upToHalfOfTheTopicsLimitUnlessTheirSizeIsSet(String option, String value, String limit, int least, int most)
            throws Exception {
        TestKafka.of(stack.parts()).createTopic(TOPIC, Map.of("max.message.bytes", limit));
        Map<String, String> options = new HashMap<>(Map.of("kafka.compression.type", "none"));
        options.put(option, value);
        try (SequencedEvents events =
                new SequencedEvents(stack.parts(), stack.parts().postgres(), TOPIC, 1, 2_000)) {
            events.write(6_000);

            stack.relay(option + value + limit, options);

            events.assertAllArriveOnce();
        }
        assertThat(StoredBatches.largest(stack.parts(), TOPIC)).isBetween(least, most);
    }
}
