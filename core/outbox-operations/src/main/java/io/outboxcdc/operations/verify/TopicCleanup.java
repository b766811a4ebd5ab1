package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.kafka.TopicScanner.Range;
import io.outboxcdc.admin.model.Destination;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.TopicLog;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Why a record that was delivered to a topic may not be found there.
 *
 * @param unreadableUntil records up to this time may have expired, or ACLs hide them
 */
public record TopicCleanup(Compaction compaction, Optional<Instant> unreadableUntil) {
    public static final TopicCleanup NONE = new TopicCleanup(Compaction.OFF, Optional.empty());

    /** Whether a topic is compacted, which is unknown without the DESCRIBE_CONFIGS ACL. */
    public enum Compaction {
        OFF,
        UNKNOWN,
        ON
    }

    /**
     * Reads the cleanup of each aggregate type's topics. It keeps compaction and expiry apart, and includes records that an
     * operator has deleted. A topic that ACLs hide counts as wholly unreadable.
     */
    public static Map<String, TopicCleanup> read(TopicLog log, EventTopics topics, Map<String, Set<String>> routes)
            throws InterruptedException {
        Map<String, TopicCleanup> byTopic =
                byTopic(log, log.topics().stream().filter(topics::contains).collect(Collectors.toSet()));
        routes.values().stream()
                .flatMap(Set::stream)
                .distinct()
                .filter(topic -> !topic.contains("*")
                        && topics.contains(topic)
                        && !byTopic.containsKey(topic)
                        && log.isHidden(topic))
                .forEach(topic -> byTopic.put(
                        topic,
                        new TopicCleanup(
                                Compaction.UNKNOWN, Optional.of(Instant.now().plus(Retention.CLOCK_SKEW)))));
        Map<String, TopicCleanup> byType = new HashMap<>();
        routes.forEach((type, names) -> byType.put(
                type,
                byTopic.entrySet().stream()
                        .filter(topic -> Destination.matches(names, topic.getKey()))
                        .map(Map.Entry::getValue)
                        .reduce(NONE, TopicCleanup::or)));
        return byType;
    }

    private static Map<String, TopicCleanup> byTopic(TopicLog log, Set<String> names) throws InterruptedException {
        List<Range> ranges = log.ranges(names);
        Map<String, Config> configs = log.configs(names);
        Map<TopicPartition, Instant> oldest =
                log.oldest(ranges.stream().map(Range::partition).collect(Collectors.toSet()));
        Map<String, TopicCleanup> cleanup = new HashMap<>();
        for (Range range : ranges) {
            Compaction compaction = Optional.ofNullable(
                            configs.get(range.partition().topic()))
                    .map(config -> config.get(TopicConfig.CLEANUP_POLICY_CONFIG))
                    .map(policy -> policy.value().contains(TopicConfig.CLEANUP_POLICY_COMPACT)
                            ? Compaction.ON
                            : Compaction.OFF)
                    .orElse(Compaction.UNKNOWN);
            Optional<Instant> until = range.start() > 0
                    ? Optional.of(oldest.getOrDefault(range.partition(), Instant.now()))
                    : Optional.empty();
            cleanup.merge(range.partition().topic(), new TopicCleanup(compaction, until), TopicCleanup::or);
        }
        return cleanup;
    }

    /** Combines two results, for a record that may be in either topic or partition. */
    public TopicCleanup or(TopicCleanup other) {
        return new TopicCleanup(
                Collections.max(List.of(compaction, other.compaction)),
                Stream.concat(unreadableUntil.stream(), other.unreadableUntil.stream())
                        .max(Comparator.naturalOrder()));
    }
}
