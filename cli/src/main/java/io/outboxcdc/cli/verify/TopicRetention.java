package io.outboxcdc.cli.verify;

import io.outboxcdc.cli.topics.EventTopics;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/**
 * Whether the topics still have what was sent of a row. By default an event is in the topic whose name ends with its aggregate type, or
 * in the dead-letter topic; where no topic is named like that, it may be in any. Not thread-safe.
 */
final class TopicRetention {

    private final EventTopics topics;
    private final Map<String, Retention> ofTopics = new HashMap<>();
    private final Map<String, Retention> ofTypes = new HashMap<>();
    private Retention doubted = Retention.OF_ALL;

    private TopicRetention(EventTopics topics) {
        this.topics = topics;
    }

    /** As the topics are now. */
    static TopicRetention read(Topics topics, VerifyOptions options, Instant now) throws InterruptedException {
        TopicRetention retention = new TopicRetention(options.topics());
        Map<TopicPartition, Long> beginnings = topics.beginnings();
        Map<String, Config> configs = configs(topics);
        Map<TopicPartition, Instant> firsts = new HashMap<>();
        topics.firstFrom(Instant.EPOCH, beginnings.keySet())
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

    /** By topic. Keeps compaction and expiry apart, and includes records that an operator has deleted. */
    static Map<String, TopicCleanup> cleanup(Topics topics, Instant now) throws InterruptedException {
        Map<TopicPartition, Long> beginnings = topics.beginnings();
        Map<String, Config> configs = configs(topics);
        Map<TopicPartition, OffsetAndTimestamp> firsts = topics.firstFrom(Instant.EPOCH, beginnings.keySet());
        Map<String, TopicCleanup> cleanup = new HashMap<>();
        beginnings.forEach((partition, beginning) -> {
            TopicCleanup.Compaction compaction = Optional.ofNullable(configs.get(partition.topic()))
                    .map(config -> config.get(TopicConfig.CLEANUP_POLICY_CONFIG))
                    .map(policy -> policy.value().contains(TopicConfig.CLEANUP_POLICY_COMPACT)
                            ? TopicCleanup.Compaction.ON
                            : TopicCleanup.Compaction.OFF)
                    .orElse(TopicCleanup.Compaction.UNKNOWN);
            OffsetAndTimestamp first = firsts.get(partition);
            Instant until = first == null ? now : Instant.ofEpochMilli(first.timestamp());
            cleanup.merge(
                    partition.topic(),
                    new TopicCleanup(compaction, beginning > 0 ? Optional.of(until) : Optional.empty()),
                    TopicCleanup::or);
        });
        return cleanup;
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

    /** What kept the shortest, of all for which {@link #holds} was denied. */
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
                        topics.deadLetters().stream().map(topic -> ofTopics.getOrDefault(topic, Retention.OF_ALL)))
                .reduce(Retention.OF_ALL, Retention::worse);
    }

    private static Map<String, Config> configs(Topics topics) throws InterruptedException {
        List<ConfigResource> resources = topics.names().stream()
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList();
        Map<String, Config> configs = new HashMap<>();
        try (Admin admin = topics.admin()) {
            for (var described : admin.describeConfigs(resources).values().entrySet()) {
                try {
                    configs.put(described.getKey().name(), described.getValue().get());
                } catch (ExecutionException e) {
                    // Mostly a missing right. Without the settings, the topic's first record is the bound.
                    configs.remove(described.getKey().name());
                }
            }
        }
        return configs;
    }
}
