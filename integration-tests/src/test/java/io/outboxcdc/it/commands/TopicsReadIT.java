package io.outboxcdc.it.commands;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** {@code find} and {@code redrive} read only an event's own topics, unless another topic could change their answer. */
@Tag("full")
class TopicsReadIT extends OperatedPipeline {
    private static final String LETTERS = "outbox.dead-letter";
    private static final String OTHER = "outbox.event.other";
    private static final Set<String> FETCHED = ConcurrentHashMap.newKeySet();

    private static Path kafkaConfig;

    /** A consumer registers a topic's metrics when it first fetches from it. The commands ignore interceptors. */
    public static final class FetchedTopics implements MetricsReporter {
        @Override
        public void metricChange(KafkaMetric metric) {
            String topic = metric.metricName().tags().get("topic");
            if (topic != null && metric.metricName().name().equals("bytes-consumed-total")) {
                FETCHED.add(topic.replace('_', '.'));
            }
        }

        @Override
        public void init(List<KafkaMetric> metrics) {}

        @Override
        public void metricRemoval(KafkaMetric metric) {}

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public void close() {}
    }

    @BeforeAll
    static void deploy(@TempDir Path folder) throws Exception {
        kafkaConfig = Files.writeString(folder.resolve("kafka"), "metric.reporters=" + FetchedTopics.class.getName());
        outbox.dropAllChecks();
        deployWithDeadLetters();
        delivered(OutboxRow.of("other"));
        deadLetter("other", "first");
    }

    @Test
    void findReadsOtherTopicsOnlyForAnEventWithoutARow() throws Exception {
        UUID id = delivered(OutboxRow.of("found"));

        assertThat(observed(0, "find " + id).path("status").asText()).isEqualTo("delivered");
        assertThat(FETCHED).containsExactlyInAnyOrder("outbox.event.found", LETTERS);

        outbox.execute("DELETE FROM outbox WHERE id = '" + id + "'");
        assertThat(observed(0, "find " + id).path("status").asText()).isEqualTo("delivered");
        assertThat(FETCHED).contains(OTHER);
    }

    @Test
    void findLooksForAReroutedDeadLetterIfTheExpectedTopicsLackTheEvent() throws Exception {
        delivered(OutboxRow.of("marker"));
        UUID id = outbox.insertUnpublished();
        send(OTHER, id, "a", Map.of(HeaderText.ERROR_REASON, "KEY_MISSING"));

        assertThat(observed(3, "find " + id).path("status").asText()).isEqualTo("dead-lettered");
    }

    @Test
    void redriveReadsOnlyTheRowsTopicAndFindsACopyInAnyOfItsPartitions() throws Exception {
        delivered(OutboxRow.of("own").key("earlier"));
        UUID id = deadLetter("own", "a");

        assertThat(plan(0, id, "--set-null headers").path("planned").asInt()).isOne();
        assertThat(FETCHED).containsExactlyInAnyOrder("outbox.event.own", LETTERS);

        send("outbox.event.own", id, "another key", Map.of());
        assertThat(plan(0, id, "--set-null headers").path("already_delivered").asInt())
                .isOne();
    }

    @Test
    void redriveFindsACopyInAnotherTopicIfTheTypeIsCorrectedOrTheRowIsDeleted() throws Exception {
        UUID id = deadLetter("moved", "b");
        send(OTHER, id, "b", Map.of());

        assertThat(plan(0, id, "--set aggregate_type=fixed")
                        .path("already_delivered")
                        .asInt())
                .isOne();
        outbox.execute("DELETE FROM outbox WHERE id = '" + id + "'");
        assertThat(plan(0, id, "--rebuild").path("already_delivered").asInt()).isOne();
    }

    @Test
    void aReplayOvertakesNothingIfItsFirstRecordIsInAnotherTopic() throws Exception {
        delivered(OutboxRow.of("rerouted").key("earlier"));
        UUID id = deadLetter("rerouted", "c");
        UUID replayed = UUID.randomUUID();
        send("outbox.event.rerouted", replayed, "c", Map.of(HeaderText.REPLAY, "again"));
        assertThat(plan(3, id, "--set-null headers").at("/blocked/OUT_OF_ORDER").asInt())
                .isOne();

        send(OTHER, replayed, "c", Map.of());
        assertThat(plan(0, id, "--set-null headers").path("planned").asInt()).isOne();
    }

    private static UUID deadLetter(String type, String key) throws Exception {
        UUID id = outbox.insert(OutboxRow.of(type).key(key).headers("[]"));
        topics.await(LETTERS, id, SOON);
        return id;
    }

    private static void send(String topic, UUID id, String key, Map<String, String> headers) throws Exception {
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, key, "{}");
        record.headers().add(HeaderText.ID, id.toString().getBytes(UTF_8));
        headers.forEach((name, value) -> record.headers().add(name, value.getBytes(UTF_8)));
        try (KafkaProducer<String, String> producer = kafka().producer(Map.of())) {
            producer.send(record).get();
        }
    }

    private static JsonNode plan(int exitCode, UUID id, String options) throws Exception {
        return observed(exitCode, "deadletters redrive --dry-run " + id + " " + options);
    }

    private static JsonNode observed(int exitCode, String line) throws Exception {
        FETCHED.clear();
        return json(exitCode, line + " --kafka-config=" + kafkaConfig);
    }
}
