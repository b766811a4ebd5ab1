package io.outboxcdc.health.read;

import io.outboxcdc.health.state.KafkaFacts;
import io.outboxcdc.pipeline.kafka.RecordText;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.sql.internal.task.LetterOrigin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The dead letters that were read, by the connector's name. Not thread-safe. */
final class DeadLetters {

    private final Map<TopicPartition, Long> firstEnds = new HashMap<>();
    private final Map<TopicPartition, Long> newest = new HashMap<>();
    private final Map<String, Long> counts = new HashMap<>();
    private final Map<String, NavigableMap<Instant, Long>> times = new HashMap<>();

    /** Records before {@code end} predate the monitor. */
    void firstSeen(TopicPartition partition, long end) {
        firstEnds.put(partition, end);
    }

    /**
     * Counts a dead letter at the time when it is read, because its timestamp may be that of an old row. One that predates the
     * monitor counts at the partition's highest timestamp so far, which is a lower bound for its arrival.
     */
    void add(ConsumerRecord<?, ?> record, List<String> connectors, Instant now) {
        TopicPartition from = new TopicPartition(record.topic(), record.partition());
        Instant written = Instant.ofEpochMilli(newest.merge(from, record.timestamp(), Math::max));
        boolean before = record.offset() < firstEnds.getOrDefault(from, 0L);
        Instant since = before && written.isBefore(now) ? written : now;
        for (String connector : connectors) {
            counts.merge(connector, 1L, Long::sum);
            // One entry per second bounds memory.
            times.computeIfAbsent(connector, unknown -> new TreeMap<>())
                    .merge(since.truncatedTo(ChronoUnit.SECONDS), 1L, Long::sum);
        }
    }

    long count(String connector) {
        return counts.getOrDefault(connector, 0L);
    }

    /** Counts by arrival time. Drops future entries after the clock was set back. */
    Map<Instant, Long> recent(String connector, Instant now) {
        NavigableMap<Instant, Long> all = times.getOrDefault(connector, new TreeMap<>());
        all.headMap(now.minus(KafkaFacts.RECENTLY), true).clear();
        all.tailMap(now, false).clear();
        return Map.copyOf(all);
    }

    /** Omits the connectors that share the letter's topic, but are known to read another database. */
    static List<String> possibleAuthors(
            ConsumerRecord<?, ?> letter, List<String> connectors, Map<String, String> origins) {
        return RecordText.header(letter.headers(), LetterOrigin.HEADER)
                .map(origin -> connectors.stream()
                        .filter(name -> origins.getOrDefault(name, origin).equals(origin))
                        .toList())
                .orElse(connectors);
    }

    /** The shipped topic, and the one that {@code outboxctl init} pairs with this slot. */
    static List<String> usualTopics(ExpectedSlot slot) {
        String name = Shard.of(slot.slot()).base().replaceFirst("_outbox$", "");
        return Stream.of("outbox", name, name.replace('_', '-'))
                .distinct()
                .map(prefix -> prefix + ".dead-letter")
                .toList();
    }
}
