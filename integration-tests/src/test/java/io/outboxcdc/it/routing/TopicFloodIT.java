package io.outboxcdc.it.routing;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.ConnectorVariant.ROUTER;
import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("full")
class TopicFloodIT extends OnSharedPipeline {

    @Test
    void swappedTypesAndIdsCreateAHundredTopicsByDefault() throws Exception {
        ConnectorVariant connector = routedTo("swapped")
                .without(ROUTER + "route.topic.max.count")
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

    @Test
    void theTopicsOfConsumersDoNotCount() throws Exception {
        kafka().createTopics(IntStream.rangeClosed(1, 34)
                .boxed()
                .flatMap(n -> Stream.of("", "-retry", "-dlt").map(suffix -> "shared.t" + n + suffix))
                .limit(100)
                .map(topic -> new NewTopic(topic, 1, (short) 1))
                .toList());
        ConnectorVariant connector = routedTo("shared").without(ROUTER + "route.topic.max.count");
        connector.createTable(outbox, "jsonb");
        connector.deploy(connect());

        assertThat(topicOfNewEvent("shared", "t1")).isEqualTo("shared.t1");
        assertThat(topicOfNewEvent("shared", "t35")).isEqualTo("shared.t35");
    }

    @Test
    void theTasksOwnTopicsStillCountAfterARestart() throws Exception {
        ConnectorVariant connector = routedTo("outbox").with(ROUTER + "route.topic.max.count", "2");
        connector.deploy(connect());
        assertThat(topicOfNewEvent("outbox", "t1")).isEqualTo("outbox.t1");
        assertThat(topicOfNewEvent("outbox", "t2")).isEqualTo("outbox.t2");

        connect().stop("outbox");
        await().atMost(SOON).until(() -> !outbox.slotIsRead("outbox"));
        connect().resume("outbox");

        assertThat(topicOfNewEvent("outbox", "t3")).isEqualTo("outbox-dead");
        assertThat(topicOfNewEvent("outbox", "t1")).isEqualTo("outbox.t1");
    }

    private static ConnectorVariant routedTo(String name) {
        return ConnectorVariant.named(name)
                .withDeadLetters()
                .with(ROUTER + "route.topic.replacement", name + ".${routedByValue}")
                .with(ROUTER + "dead.letter.topic", name + "-dead");
    }

    private static String topicOfNewEvent(String table, String type) throws SQLException {
        UUID id = UUID.fromString(
                outbox.text("INSERT INTO " + table + " (aggregate_type, aggregate_id, event_type, payload)"
                        + " VALUES ('" + type + "', '1', 'Placed', '{}') RETURNING id"));
        return await().atMost(SOON)
                .until(
                        () -> Stream.of(table + "." + type, table + "-dead")
                                .filter(topic -> topics.idsOf(topic).contains(id))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }
}
