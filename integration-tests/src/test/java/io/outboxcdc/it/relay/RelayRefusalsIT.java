package io.outboxcdc.it.relay;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.RefusedEvents;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.Topics;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** However many events Kafka refuses, the others keep flowing, and the refused ones resume in order. */
@Tag("full")
class RelayRefusalsIT extends OnRelayStack {

    private static final int HEALTHY = 402;
    private static final String BLOCKED = "outbox_relay_blocked_aggregates";
    private static final Map<String, String> OPTIONS =
            Map.of("lease.duration.ms", "10000", "retry.interval.max.ms", "10000");

    @AfterEach
    void stopRelays() throws Exception {
        stack.stopRelays();
        outbox.execute("TRUNCATE outbox");
    }

    @Test
    void healthyEventsOfTheSameTopicPassThirtyThousandThatAreTooLarge() throws Exception {
        RefusedEvents refused = new RefusedEvents(stack, 30_000);
        refused.write();
        String shared = RefusedEvents.TOPICS.get(0);

        RelayProcess relay = stack.relay("large", OPTIONS).awaitReady();
        publishHealthy(RefusedEvents.LARGE);
        relay.awaitMetric(BLOCKED, refused.aggregates());
        publishHealthy(RefusedEvents.LARGE);

        assertThat(topics.idsOf(shared)).hasSize(2 * HEALTHY);
        assertThat(relay.metric("outbox_relay_lag_seconds")).isPositive();
        assertThat(relay.metric("outbox_relay_failed_attempts_total")).isPositive();
        assertThat(relay.log()).doesNotContain("idle-session timeout");

        stack.stopRelays();
        relay = stack.relay("successor", OPTIONS).awaitReady();
        publishHealthy(RefusedEvents.LARGE);
        refused.repair();

        awaitPublished("true");
        relay.awaitMetric(BLOCKED, 0);
        assertResumedInOrder(RefusedEvents.TOPICS, refused.aggregates());
    }

    /** No other record shows that this one's timestamp will be refused. */
    @Test
    void otherTopicsAndNewEventsPassRefusalsThatCannotBePredicted() throws Exception {
        String topic = "outbox.event.late";
        TestKafka kafka = TestKafka.of(stack.parts());
        kafka.createTopic(topic, Map.of("message.timestamp.before.max.ms", "3600000"));
        outbox.execute("""
                INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload, created_at)
                SELECT gen_random_uuid(), 'late', n, type, '{}', now() - interval '2 hours'
                FROM unnest('{First,Second}'::text[]) AS type, generate_series(1, 30000) AS n ORDER BY type""");

        Map<String, String> options = new HashMap<>(OPTIONS);
        options.put("columns", "id,aggregate_type,aggregate_id,event_type,payload,headers,created_at");
        options.put("router.table.field.event.timestamp", "created_at");
        RelayProcess relay = stack.relay("late", options).awaitReady();
        publishHealthy("punctual");
        relay.awaitMetric(BLOCKED, 30_000);
        publishHealthy("late");

        assertThat(topics.idsOf("outbox.event.punctual")).hasSize(HEALTHY);
        assertThat(topics.idsOf(topic)).hasSize(HEALTHY);
        kafka.configure(topic, "message.timestamp.before.max.ms", "86400000");
        awaitPublished("true");
        assertResumedInOrder(List.of(topic), 30_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dead-letter", "hold"})
    void aMissingTopicFailsOneEventPerShardAndItsEventsResumeInOrder(String onInvalid) throws Exception {
        String type = "missing-" + onInvalid;
        TestKafka kafka = TestKafka.of(stack.parts());
        kafka.createTopic("outbox.event.beside-" + onInvalid, Map.of());
        kafka.createTopic("position-" + onInvalid, Map.of());
        outbox.execute("""
                INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload)
                SELECT gen_random_uuid(), '%s', n, type, '{}'
                FROM unnest('{First,Second}'::text[]) AS type, generate_series(1, 20000) AS n ORDER BY type""".formatted(type));
        Map<String, String> options = new HashMap<>(OPTIONS);
        options.put("topics.create", "false");
        options.put("position.topic", "position-" + onInvalid);
        options.put("router.on.invalid.event", onInvalid);

        RelayProcess relay = stack.relay(type, options).awaitReady();
        publishHealthy("beside-" + onInvalid);
        relay.awaitMetric(BLOCKED, 4);

        assertThat(stack.number("SELECT count(*) FROM outbox WHERE attempts > 0"))
                .isEqualTo(4);
        relay.awaitMetric("outbox_relay_batches_total", 4);

        stack.stopRelays();
        relay = stack.relay(type + "-successor", options).awaitReady();
        publishHealthy("beside-" + onInvalid);
        relay.awaitMetric(BLOCKED, 4);
        kafka.createTopic("outbox.event." + type, Map.of());

        awaitPublished("true");
        relay.awaitMetric(BLOCKED, 0);
        assertResumedInOrder(List.of("outbox.event." + type), 20_000);
    }

    @Test
    void anEventThatIsReplayedOrDeletedWhileItsAggregateIsBlockedKeepsTheOrder() throws Exception {
        String topic = "outbox.event.edited";
        TestKafka.of(stack.parts()).createTopic(topic, Map.of("max.message.bytes", "2000"));
        RelayProcess relay = stack.relay(
                        "edited", Map.of("kafka.compression.type", "none", "retry.interval.max.ms", "1000"))
                .awaitReady();
        UUID first = outbox.insert(OutboxRow.of("edited"));
        UUID large = outbox.insert(OutboxRow.of("edited").payload('"' + "x".repeat(5_000) + '"'));
        UUID last = outbox.insert(OutboxRow.of("edited"));
        relay.awaitMetric(BLOCKED, 1);

        outbox.execute("UPDATE outbox SET published_at = NULL WHERE id = '" + first + "'");
        awaitPublished("id = '" + first + "'");
        outbox.execute("DELETE FROM outbox WHERE id = '" + large + "'");

        topics.await(topic, last, SOON);
        assertThat(topics.idsOf(topic)).containsExactly(first, first, last);
        relay.awaitMetric(BLOCKED, 0);
    }

    @Test
    void aDatabaseThatDoesNotAnswerShowsInTheLagBeforeAnyQueryFails() throws Exception {
        RelayProcess relay = stack.relay("silent", Map.of()).awaitReady();
        relay.awaitMetric("outbox_relay_shards", 4);

        stack.parts().postgresProcess().orElseThrow().freeze();
        try {
            await().atMost(SOON)
                    .until(() -> relay.metric("outbox_relay_lag_seconds") > 5
                            && relay.get("health/ready").statusCode() == 503);
            assertThat(relay.log()).doesNotContain("Failed to renew leases");
        } finally {
            stack.parts().postgresProcess().orElseThrow().thaw();
        }

        relay.awaitMetric("outbox_relay_lag_seconds", 0);
    }

    private static void publishHealthy(String type) throws SQLException {
        outbox.execute("""
                INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload)
                SELECT gen_random_uuid(), '%s', 'healthy' || n, 'Healthy', '{}' FROM generate_series(1, %s) AS n""".formatted(type, HEALTHY));
        awaitPublished("event_type = 'Healthy'");
    }

    private static void awaitPublished(String condition) {
        await().atMost(SOON.multipliedBy(2))
                .pollInterval(Duration.ofSeconds(1))
                .until(() ->
                        stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL AND " + condition) == 0);
    }

    private static void assertResumedInOrder(List<String> refusing, int aggregates) {
        Map<String, List<String>> types = new HashMap<>();
        for (String topic : refusing) {
            for (ConsumerRecord<byte[], byte[]> record : topics.records(topic)) {
                types.computeIfAbsent(topic + " " + new String(record.key(), UTF_8), key -> new ArrayList<>())
                        .add(Topics.header(record, "eventType"));
            }
        }
        types.keySet().removeIf(key -> key.contains("healthy"));
        assertThat(types.size()).isEqualTo(aggregates);
        assertThat(types.values().stream().distinct()).containsExactly(List.of("First", "Second"));
    }
}
