package io.outboxcdc.it.routing;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;

import static io.outboxcdc.it.fixture.ConnectorVariant.ROUTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("full")
class TopicFloodIT extends OnSharedPipeline {

    @Test
    void swappedTypesAndIdsCreateAHundredTopicsByDefault() throws Exception {
        ConnectorVariant connector = ConnectorVariant.named("swapped")
                .withDeadLetters()
                .without(ROUTER + "route.topic.max.count")
                .with(ROUTER + "route.topic.replacement", "swapped.${routedByValue}")
                .with(ROUTER + "dead.letter.topic", "swapped-dead")
                // One transaction spans the creation of all topics.
                .with("producer.override.transaction.timeout.ms", "300000");
        connector.createTable(outbox, "jsonb");
        outbox.execute("INSERT INTO swapped (aggregate_type, aggregate_id, event_type, payload)"
                + " SELECT 't' || n, 'order', 'Placed', '{}' FROM generate_series(1, 300) n");

        connector.deploy(connect());

        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(topics.records("swapped-dead")).hasSize(200));
        assertThat(topics.names())
                .filteredOn(topic -> topic.startsWith("swapped."))
                .hasSize(100);
    }
}
