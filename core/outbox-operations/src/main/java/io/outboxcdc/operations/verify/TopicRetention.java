package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.internal.kafka.KafkaClients;
import io.outboxcdc.operations.topic.EventTopics;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Whether the topics would still hold a row's record. It is expected in the topic that ends with its aggregate type, or the
 * dead-letter topic; without such a topic, in any. Not thread-safe.
 */
final class TopicRetention {

    private final EventTopics topics;
    private final Map<String, Retention> ofTopics = new HashMap<>();
    private final Map<String, Retention> ofTypes = new HashMap<>();
    private Retention doubted = Retention.UNLIMITED;

    private TopicRetention(EventTopics topics) {
        this.topics = topics;
    }

    static TopicRetention read(PipelineTopics topics, VerifyOptions options, Instant now) throws InterruptedException {
        TopicRetention retention = new TopicRetention(options.topics());
        Map<TopicPartition, Long> beginnings = topics.beginnings();
        Map<String, Config> configs =
                KafkaClients.configs(topics.kafka().admin(), ConfigResource.Type.TOPIC, topics.names());
        Map<TopicPartition, Instant> firsts = new HashMap<>();
        topics.kafka()
                .firstSince(beginnings.keySet(), 0)
                .forEach((partition, first) -> firsts.put(partition, Instant.ofEpochMilli(first.timestamp())));
        beginnings.forEach((partition, beginning) -> retention.add(
                partition.topic(),
                Retention.of(
                        partition,
                        beginning > 0,
                        firsts.getOrDefault(partition, now),
                        configs.get(partition.topic()),
                        now)));
        return retention;
    }

    static TopicRetention of(EventTopics topics, Map<String, Retention> each) {
        TopicRetention retention = new TopicRetention(topics);
        each.forEach(retention::add);
        return retention;
    }

    /** Whether a record of a row of this type and age would still be there. */
    boolean holds(String aggregateType, long createdAtMicros) {
        Retention retention = ofTypes.computeIfAbsent(aggregateType, this::ofType);
        boolean holds = retention.droppedUntil().isEmpty() || createdAtMicros > retention.micros();
        doubted = holds ? doubted : doubted.worse(retention);
        return holds;
    }

    /** The shortest retention for which {@link #holds} returned false. */
    Retention doubted() {
        return doubted;
    }

    private void add(String topic, Retention retention) {
        ofTopics.merge(topic, retention, Retention::worse);
    }

    private Retention ofType(String type) {
        List<Retention> own = ofTopics.entrySet().stream()
                .filter(topic -> topic.getKey().equals(type) || topic.getKey().endsWith("." + type))
                .map(Map.Entry::getValue)
                .toList();
        Collection<Retention> possible = own.isEmpty() ? ofTopics.values() : own;
        return Stream.concat(
                        possible.stream(),
                        topics.expanded(ofTopics.keySet()).deadLetters().stream()
                                .map(topic -> ofTopics.getOrDefault(topic, Retention.UNLIMITED)))
                .reduce(Retention.UNLIMITED, Retention::worse);
    }
}
