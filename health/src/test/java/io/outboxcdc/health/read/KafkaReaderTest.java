package io.outboxcdc.health.read;

import io.outboxcdc.health.state.KafkaFacts;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.LetterOrigin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

class KafkaReaderTest {

    private static final TopicPartition HEARTBEATS = new TopicPartition("__debezium-heartbeat.shop", 0);
    private static final TopicPartition DEAD = new TopicPartition("outbox.dead-letter", 0);
    private static final Map<String, String> ROUTER = Map.of(
            "topic.prefix", "shop",
            "transforms", "outbox",
            "transforms.outbox.type", "io.outboxcdc.router.OutboxRouter");

    private final Map<String, List<PartitionInfo>> topics = new HashMap<>();
    private final MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("latest") {
        @Override
        public synchronized Map<String, List<PartitionInfo>> listTopics(Duration timeout) {
            return Map.copyOf(topics);
        }

        @Override
        public synchronized Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(
                Map<TopicPartition, Long> times, Duration timeout) {
            return Map.of();
        }
    };

    /** A restarting broker reveals its topics one by one, which must not make old dead letters look new. */
    @Test
    void readingResumesAfterTheDeadLetterTopicWasUnavailable() {
        add(HEARTBEATS);
        add(DEAD);
        try (KafkaReader reader = new KafkaReader(consumer)) {
            read(reader);
            topics.remove(DEAD.topic());
            read(reader);
            assertThat(consumer.assignment()).containsExactly(HEARTBEATS);
            add(DEAD);
            read(reader);

            assertThat(consumer.position(DEAD)).isEqualTo(5);
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            shop@7, shop@7,    1
            shop@7, billing@7, 0
            shop@7, shop@8,    0
            shop@7,          , 1
                  , billing@7, 1
            """)
    void aLetterOfASharedTopicCountsUnlessItIsOfAnotherDatabase(
            @Nullable String own, @Nullable String origin, long counted) {
        List<ConnectorFacts> connectors = List.of(ConnectorFacts.assumed("outbox", ROUTER));
        Map<String, String> origins = own == null ? Map.of() : Map.of("outbox", own);
        ConsumerRecord<byte[], byte[]> letter = new ConsumerRecord<>(DEAD.topic(), 0, 5, null, null);
        if (origin != null) {
            letter.headers().add(LetterOrigin.HEADER, origin.getBytes(StandardCharsets.UTF_8));
        }
        add(DEAD);

        try (KafkaReader reader = new KafkaReader(consumer)) {
            reader.read(connectors, origins);
            consumer.addRecord(letter);

            KafkaFacts facts =
                    reader.read(connectors, origins).value().orElseThrow().get("outbox");
            assertThat(facts.deadLetters()).isEqualTo(counted);
            assertThat(facts.recentDeadLetters()).hasSize((int) counted);
        }
    }

    /** The settings go to the state file, which must not contain a connector's password. */
    @Test
    void onlySettingsThatNameTopicsAreKept() {
        Map<String, String> naming = Map.of(
                "topic.prefix", "shop",
                "topic.heartbeat.prefix", "beat",
                "transforms", "outbox",
                "transforms.outbox.type", "io.outboxcdc.router.OutboxRouter",
                "transforms.outbox.dead.letter.topic", "dead");
        Map<String, String> all = new HashMap<>(naming);
        all.putAll(Map.of("database.password", "secret", "transforms.outbox.table.fields.additional.placement", "x"));

        assertThat(KafkaReader.topicSettings(all)).isEqualTo(naming);
        assertThat(Pipeline.of(naming).heartbeatTopic()).contains("beat.shop");
        assertThat(Pipeline.of(naming).deadLetterTopics()).containsExactly("dead");
    }

    private void add(TopicPartition partition) {
        topics.put(partition.topic(), List.of(new PartitionInfo(partition.topic(), 0, null, null, null)));
        consumer.updateBeginningOffsets(Map.of(partition, 0L));
        consumer.updateEndOffsets(Map.of(partition, 5L));
    }

    private static void read(KafkaReader reader) {
        ConnectorFacts connector =
                healthy().config(ROUTER).build().connectorFacts().orElseThrow();
        assertThat(reader.read(List.of(connector), Map.of()).reason()).isEmpty();
    }
}
