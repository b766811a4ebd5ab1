package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.kafka.TopicScanner.Range;
import io.outboxcdc.admin.model.Destination;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.TopicLog;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.TopicPartition;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Whether the part of the topics that a {@link WindowComparison} reads would still hold a row's record. */
final class WindowRetention {

    /** A time later than any that {@link OutboxColumns#query} returns for a delivered row. */
    private static final Instant FOREVER = Instant.parse("+10001-01-01T00:00:00Z");

    private final Pipeline pipeline;
    private final EventTopics topics;
    private final Map<String, Retention> byTopic = new HashMap<>();
    private final Map<Set<String>, TopicRetention> byDestination = new HashMap<>();
    private final Retention ofLetters;
    private final Map<String, TopicRetention> byDoubt = new HashMap<>();

    /** {@code trimmed} are the partitions in which Kafka has deleted records that the comparison would have read. */
    WindowRetention(Pipeline pipeline, TopicLog log, List<Range> ranges, Set<TopicPartition> trimmed)
            throws InterruptedException {
        this.pipeline = pipeline;
        this.topics = EventTopics.of(pipeline);
        Instant now = Instant.now();
        Map<String, Config> configs = log.configs(
                ranges.stream().map(range -> range.partition().topic()).collect(Collectors.toSet()));
        Map<TopicPartition, Instant> oldest = log.oldest(trimmed);
        for (Range range : ranges) {
            TopicPartition partition = range.partition();
            Config config = configs.get(partition.topic());
            Retention retention = Retention.of(
                    partition, trimmed.contains(partition), oldest.getOrDefault(partition, now), config, now);
            if (TopicLog.mayCompact(config)) {
                retention = never(
                        config == null
                                ? "topic " + partition.topic() + " may be compacted (grant DESCRIBE_CONFIGS)"
                                : retention.reason());
            }
            byTopic.merge(partition.topic(), retention, Retention::worse);
        }
        ofLetters = letterDoubt(log).map(WindowRetention::never).orElseGet(() -> worst(topics.deadLetters()));
    }

    /** The retention that applies to a row that goes to one of these topics, or becomes a dead letter. */
    TopicRetention of(Set<String> destination) {
        return byDestination.computeIfAbsent(
                destination, names -> uniform(worst(names).worse(ofLetters)));
    }

    /** The retention that excuses any absence, for a row that may have been routed elsewhere or dropped on purpose. */
    TopicRetention doubted(String reason) {
        return byDoubt.computeIfAbsent(reason, first -> uniform(never(reason)));
    }

    Stream<String> doubts() {
        return Stream.concat(byDoubt.values().stream(), byDestination.values().stream())
                .map(retention -> retention.doubted().reason())
                .filter(reason -> !reason.isEmpty());
    }

    private Optional<String> letterDoubt(TopicLog log) {
        return pipeline.chain()
                .deadLetterDoubt(log.topics())
                .or(() -> topics.deadLetters().stream()
                        .filter(topic -> !byTopic.containsKey(topic) && !topic.contains("*") && log.isHidden(topic))
                        .map(topic -> "ACLs hide topic " + topic)
                        .findFirst());
    }

    private Retention worst(Set<String> names) {
        return byTopic.entrySet().stream()
                .filter(topic -> Destination.matches(names, topic.getKey()))
                .map(Map.Entry::getValue)
                .reduce(Retention.UNLIMITED, Retention::worse);
    }

    private TopicRetention uniform(Retention retention) {
        return TopicRetention.of(topics, Map.of("", retention));
    }

    private static Retention never(String reason) {
        return new Retention(Optional.of(FOREVER), reason);
    }
}
