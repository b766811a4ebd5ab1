package io.outboxcdc.delivery.checkpoint;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.operation.OperationException;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A position in each partition, with the last record that was read before it. Kafka loses only the end of a log, so while that record is
 * in place, so are the earlier ones. Offsets and leader epochs cannot show this, because a restored broker reuses both.
 *
 * @param topics by {@link Range#topicId()}, then by partition
 */
public record LogPositions(Map<String, Map<Integer, Entry>> topics) {

    public static final LogPositions NONE = new LogPositions(Map.of());

    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * {@code last} is the offset of the last record that was read, or -1, and {@code digest} identifies that record. The digest is
     * 0 once retention or a purge has removed it, after which the partition has nothing left to lose.
     */
    public record Entry(long next, long last, long digest) {
        static final Entry UNREAD = new Entry(0, -1, 0);

        public static Entry after(ConsumerRecord<?, ?> record) {
            long id = HeaderText.id(record).hashCode();
            return new Entry(record.offset() + 1, record.offset(), (id << Integer.SIZE) ^ record.timestamp());
        }
    }

    private interface Selection {
        boolean test(String topicId, int partition, Entry entry);
    }

    public static LogPositions parse(String json) {
        try {
            return JSON.readValue(json, LogPositions.class);
        } catch (JsonProcessingException e) {
            throw new OperationException(
                    "a checkpoint is unreadable; restart the audit (docs/how-to/find-and-repair-events.md#audit-delivery)",
                    e);
        }
    }

    public String json() {
        return JSON.valueToTree(this).toString();
    }

    /**
     * Returns positions at the end of each range. A partition's last-read record comes from {@code read}, or is unchanged if
     * {@code read} has no entry for it.
     */
    public LogPositions advance(List<Range> ranges, Map<TopicPartition, Entry> read) {
        // A topic that is hidden or unused for a while must still be missed if it is deleted afterwards.
        Map<String, Map<Integer, Entry>> advanced =
                filter((id, partition, entry) -> entry.digest() != 0).topics();
        for (Range range : ranges) {
            Entry last = read.getOrDefault(range.partition(), entry(range));
            advanced.computeIfAbsent(range.topicId(), id -> new TreeMap<>())
                    .put(
                            range.partition().partition(),
                            new Entry(range.end(), last.last(), last.last() < range.start() ? 0 : last.digest()));
        }
        return new LogPositions(advanced);
    }

    /** The next offset to read; 0 for a new or recreated topic. */
    public long next(Range range) {
        return entry(range).next();
    }

    /**
     * The offset after the last record that was read. {@link #holdIn} does not detect a truncation after that record. Reading
     * from {@link #next} could then skip new records that reuse the truncated offsets; reading from here cannot.
     */
    public long afterLastRecord(Range range) {
        return entry(range).last() + 1;
    }

    /** Whether a batch contains the very record that was read last in its partition. */
    public boolean hasLastRecordIn(Range range, List<ConsumerRecord<byte[], byte[]>> batch) {
        Entry entry = entry(range);
        for (ConsumerRecord<?, ?> record : batch) {
            if (record.offset() == entry.last()) {
                return Entry.after(record).digest() == entry.digest();
            }
        }
        return false;
    }

    /** Whether Kafka still has what was read, apart from expiry, compaction, hidden topics and those that the pipeline no longer uses. */
    public boolean holdIn(TopicLog log, List<Range> ranges, EventTopics current)
            throws SQLException, InterruptedException {
        return lostIn(log, ranges, current, Set.of()).isEmpty();
    }

    /** The positions whose records Kafka has lost. It skips the partitions that are known to be {@code intact}. */
    public LogPositions lostIn(TopicLog log, List<Range> ranges, EventTopics current, Set<TopicPartition> intact)
            throws SQLException, InterruptedException {
        List<Range> probes = new ArrayList<>();
        Set<TopicPartition> lost = new HashSet<>();
        for (Range range : ranges) {
            Entry entry = entry(range);
            if (entry.last() >= range.end()) {
                lost.add(range.partition());
            } else if (entry.last() >= range.start() && !intact.contains(range.partition())) {
                probes.add(new Range(range.topicId(), range.partition(), entry.last(), entry.last() + 1));
            }
        }
        Map<TopicPartition, Long> found = new HashMap<>();
        log.read(
                probes,
                batch -> batch.forEach(record -> found.put(
                        TopicLog.partition(record), Entry.after(record).digest())));
        List<Range> absent = new ArrayList<>();
        for (Range probe : probes) {
            Long digest = found.get(probe.partition());
            if (digest == null) {
                absent.add(probe);
            } else if (digest != entry(probe).digest()) {
                lost.add(probe.partition());
            }
        }
        lost.addAll(unexplained(log, absent));
        Set<String> existing = ranges.stream().map(Range::topicId).collect(Collectors.toSet());
        Set<String> deleted = topics.keySet().stream()
                .filter(id -> !existing.contains(id) && current.contains(name(id)) && !log.isHidden(name(id)))
                .collect(Collectors.toSet());
        return filter((id, partition, entry) -> existing.contains(id)
                ? lost.contains(new TopicPartition(name(id), partition))
                : deleted.contains(id) && entry.digest() != 0);
    }

    @JsonIgnore
    public boolean isEmpty() {
        return topics.isEmpty();
    }

    public Set<String> names() {
        return topics.keySet().stream().map(LogPositions::name).collect(Collectors.toSet());
    }

    /** The topics that can lose a record which was read. */
    public Set<String> readTopics() {
        return filter((id, partition, entry) -> entry.digest() != 0).names();
    }

    /** The positions of the partitions that {@code others} has too. */
    public LogPositions within(LogPositions others) {
        return filter((id, partition, entry) -> others.has(id, partition));
    }

    /** These positions, where those of the {@code lost} partitions are taken from {@code earlier}, or dropped. */
    public LogPositions rewind(LogPositions lost, LogPositions earlier) {
        LogPositions rewound = filter((id, partition, entry) -> !lost.has(id, partition));
        earlier.topics.forEach((id, partitions) ->
                rewound.topics.computeIfAbsent(id, first -> new TreeMap<>()).putAll(partitions));
        return rewound;
    }

    /** The name in a {@link Range#topicId()}. */
    static String name(String topicId) {
        return topicId.substring(0, topicId.indexOf('/'));
    }

    /** The partitions whose probed record is gone, although neither compaction nor a purge since the listing explains it. */
    private static Set<TopicPartition> unexplained(TopicLog log, List<Range> absent) throws InterruptedException {
        if (absent.isEmpty()) {
            return Set.of();
        }
        Set<String> names =
                absent.stream().map(probe -> probe.partition().topic()).collect(Collectors.toSet());
        Map<String, Config> configs = log.configs(names);
        Map<TopicPartition, Long> starts =
                log.ranges(names).stream().collect(Collectors.toMap(Range::partition, Range::start));
        return absent.stream()
                .filter(probe -> starts.getOrDefault(probe.partition(), 0L) <= probe.start())
                .map(Range::partition)
                .filter(partition -> !TopicLog.mayCompact(configs.get(partition.topic())))
                .collect(Collectors.toSet());
    }

    private boolean has(String topicId, int partition) {
        return topics.getOrDefault(topicId, Map.of()).containsKey(partition);
    }

    private LogPositions filter(Selection selection) {
        Map<String, Map<Integer, Entry>> kept = new TreeMap<>();
        topics.forEach((id, partitions) -> partitions.forEach((partition, entry) -> {
            if (selection.test(id, partition, entry)) {
                kept.computeIfAbsent(id, first -> new TreeMap<>()).put(partition, entry);
            }
        }));
        return new LogPositions(kept);
    }

    private Entry entry(Range range) {
        return topics.getOrDefault(range.topicId(), Map.of())
                .getOrDefault(range.partition().partition(), Entry.UNREAD);
    }
}
