package io.outboxcdc.delivery.rule;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.model.ColumnRole;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What Kafka may have removed from a topic, by compaction or from the start of its log. The latter is read from the log itself:
 * today's {@code retention.ms} says nothing about a purge, or about yesterday's setting. Immutable.
 *
 * @param removedUntil rows that were created up to this time may have had records before the log's start
 * @param expiredUntil up to this time, the topic's retention explains that, so it is no sign of a purge
 */
public record TopicCleanup(Compaction compaction, Optional<Instant> removedUntil, Optional<Instant> expiredUntil) {

    public static final TopicCleanup NONE = new TopicCleanup(Compaction.OFF, Optional.empty(), Optional.empty());

    /** The tolerated difference between the clocks of the database and the workers. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    /** Whether a topic is compacted, which is unknown without the DESCRIBE_CONFIGS ACL. {@link #or} relies on this order. */
    public enum Compaction {
        OFF,
        UNKNOWN,
        ON
    }

    /** Reads the cleanup of these topics, as it affects a search for the rows of these tables. */
    public static Map<String, TopicCleanup> read(
            TopicLog log, Set<String> topics, Search search, List<MappedTable> tables) {
        List<Range> ranges;
        Map<String, Config> configs;
        try {
            ranges = log.ranges(topics);
            configs = log.configs(topics);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
        // Only records that were removed after the offset at which the search starts can explain an absence.
        Set<TopicPartition> trimmed = ranges.stream()
                .filter(range -> range.start() > search.start().applyAsLong(range))
                .map(Range::partition)
                .collect(Collectors.toSet());
        // With a timestamp column, a record's time says nothing about the records before it.
        boolean timesAreOrdered = tables.stream()
                .allMatch(table -> table.find(ColumnRole.TIMESTAMP).isEmpty());
        Map<TopicPartition, Instant> oldest = timesAreOrdered ? log.oldest(trimmed) : Map.of();
        Instant now = Instant.now();
        Map<String, TopicCleanup> cleanup = new HashMap<>();
        for (Range range : ranges) {
            TopicPartition partition = range.partition();
            Optional<Instant> until = trimmed.contains(partition)
                    ? Optional.of(removedUntil(range, oldest.getOrDefault(partition, now), search, tables))
                    : Optional.empty();
            Optional<Instant> expired = expiredUntil(configs.get(partition.topic()), search, now)
                    .flatMap(limit -> until.map(removed -> Collections.min(List.of(removed, limit))));
            cleanup.merge(
                    partition.topic(), new TopicCleanup(compaction(range, configs), until, expired), TopicCleanup::or);
        }
        return cleanup;
    }

    /** The latest creation time of a row whose record can have preceded the partition's oldest remaining one. */
    private static Instant removedUntil(Range range, Instant oldestRecord, Search search, List<MappedTable> tables) {
        Instant serverTime = oldestRecord.plus(CLOCK_SKEW);
        // If the log still has all records since the audit's checkpoint, no row that is newer than that has lost one.
        if (range.start() <= search.checkpointOffset().applyAsLong(range)) {
            serverTime = Collections.min(List.of(serverTime, search.checkpointTime()));
        }
        // A row's own time can differ from the server's, for example if the application sets it.
        return serverTime.plus(MappedTable.clockMargin(tables));
    }

    /**
     * The latest creation time of a row whose record the topic's retention can have removed before the audit read it. A row can be
     * backdated, so the audit's checkpoint must be as old too.
     */
    private static Optional<Instant> expiredUntil(@Nullable Config config, Search search, Instant now) {
        Optional<Instant> limit =
                limit(config, TopicConfig.RETENTION_BYTES_CONFIG).isPresent()
                        ? Optional.of(now)
                        : limit(config, TopicConfig.RETENTION_MS_CONFIG).map(now::minusMillis);
        return limit.filter(search.checkpointTime()::isBefore).map(time -> time.plus(CLOCK_SKEW));
    }

    private static Optional<Long> limit(@Nullable Config config, String name) {
        return Optional.ofNullable(config)
                .map(settings -> settings.get(name))
                .map(ConfigEntry::value)
                .map(Long::parseLong)
                .filter(value -> value >= 0);
    }

    /** The combined cleanup of the matching topics. */
    public static TopicCleanup of(Map<String, TopicCleanup> byTopic, Predicate<String> topics) {
        return byTopic.entrySet().stream()
                .filter(topic -> topics.test(topic.getKey()))
                .map(Map.Entry::getValue)
                .reduce(NONE, TopicCleanup::or);
    }

    /** The cleanup of a route's topics, or of all event topics that it accepts if none of those exists. */
    public static TopicCleanup of(Map<String, TopicCleanup> byTopic, Route route, Predicate<String> deadLetters) {
        return byTopic.keySet().stream().anyMatch(route::expects)
                ? of(byTopic, route::expects)
                : of(byTopic, deadLetters.negate().and(route::accepts));
    }

    public boolean mayHaveRemoved(Instant created) {
        return removedUntil.isPresent() && !created.isAfter(removedUntil.get());
    }

    public boolean mayHaveExpired(Instant created) {
        return expiredUntil.isPresent() && !created.isAfter(expiredUntil.get());
    }

    /** Combines two results, for a record that may be in either topic or partition. */
    public TopicCleanup or(TopicCleanup other) {
        return new TopicCleanup(
                Collections.max(List.of(compaction, other.compaction)),
                later(removedUntil, other.removedUntil),
                later(expiredUntil, other.expiredUntil));
    }

    private static Optional<Instant> later(Optional<Instant> one, Optional<Instant> other) {
        return Stream.concat(one.stream(), other.stream()).max(Comparator.naturalOrder());
    }

    private static Compaction compaction(Range range, Map<String, Config> configs) {
        Config config = configs.get(range.partition().topic());
        if (range.end() == 0) {
            return Compaction.OFF; // The partition has never had a record.
        }
        if (config == null) {
            return Compaction.UNKNOWN;
        }
        return TopicLog.mayCompact(config) ? Compaction.ON : Compaction.OFF;
    }
}
