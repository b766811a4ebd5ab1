package io.outboxcdc.operations.checkpoint;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.admin.kafka.TopicScanner.Range;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.HeaderText;
import io.outboxcdc.operations.topic.TopicLog;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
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

    /** {@code last} is the offset of the last record that was read, or -1, and {@code digest} identifies that record. */
    public record Entry(long next, long last, long digest) {
        static final Entry UNREAD = new Entry(0, -1, 0);

        public static Entry after(ConsumerRecord<?, ?> record) {
            long id = HeaderText.of(record.headers(), HeaderText.ID).orElse("").hashCode();
            return new Entry(record.offset() + 1, record.offset(), (id << Integer.SIZE) ^ record.timestamp());
        }
    }

    public static LogPositions parse(String json) {
        try {
            return JSON.readValue(json, LogPositions.class);
        } catch (JsonProcessingException e) {
            throw new OperationException(
                    "a checkpoint is unreadable; restart the audit (docs/how-to/audit-delivery.md)", e);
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
        Map<String, Map<Integer, Entry>> advanced = new TreeMap<>();
        for (Range range : ranges) {
            Entry last = read.getOrDefault(range.partition(), entry(range));
            advanced.computeIfAbsent(range.topicId(), id -> new TreeMap<>())
                    .put(range.partition().partition(), new Entry(range.end(), last.last(), last.digest()));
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

    /** Whether Kafka still has what was read, apart from expiry, compaction and topics that the pipeline no longer uses. */
    public boolean holdIn(TopicLog log, List<Range> ranges, EventTopics current)
            throws SQLException, InterruptedException {
        return holdIn(log, ranges, current, Set.of());
    }

    /** Whether Kafka still has what was read. It skips the partitions that are known to be {@code intact}. */
    public boolean holdIn(TopicLog log, List<Range> ranges, EventTopics current, Set<TopicPartition> intact)
            throws SQLException, InterruptedException {
        Set<String> existing = ranges.stream().map(Range::topicId).collect(Collectors.toSet());
        for (Map.Entry<String, Map<Integer, Entry>> topic : topics.entrySet()) {
            if (!existing.contains(topic.getKey())
                    && current.contains(
                            topic.getKey().substring(0, topic.getKey().indexOf('/')))
                    && topic.getValue().values().stream().anyMatch(entry -> entry.last() >= 0)) {
                return false;
            }
        }
        Map<TopicPartition, Long> expected = new HashMap<>();
        List<Range> probes = new ArrayList<>();
        for (Range range : ranges) {
            Entry entry = entry(range);
            if (entry.last() >= range.end()) {
                return false;
            }
            if (entry.last() >= range.start() && !intact.contains(range.partition())) {
                expected.put(range.partition(), entry.digest());
                probes.add(new Range(range.topicId(), range.partition(), entry.last(), entry.last() + 1));
            }
        }
        Map<TopicPartition, Long> found = new HashMap<>();
        log.read(
                probes,
                batch -> batch.forEach(record -> found.put(
                        new TopicPartition(record.topic(), record.partition()),
                        Entry.after(record).digest())));
        Set<String> removed = expected.keySet().stream()
                .filter(partition -> !found.containsKey(partition))
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
        return expected.entrySet().containsAll(found.entrySet())
                && log.configs(removed).values().stream().allMatch(TopicLog::mayCompact);
    }

    private Entry entry(Range range) {
        return topics.getOrDefault(range.topicId(), Map.of())
                .getOrDefault(range.partition().partition(), Entry.UNREAD);
    }
}
