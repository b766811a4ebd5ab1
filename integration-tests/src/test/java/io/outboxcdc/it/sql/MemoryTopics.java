package io.outboxcdc.it.sql;

import io.outboxcdc.admin.kafka.TopicScanner;
import io.outboxcdc.admin.kafka.TopicScanner.Range;
import io.outboxcdc.operations.topic.TopicLog;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Topics of one partition each, which a test fills and damages at will. */
final class MemoryTopics implements TopicLog {

    static final class Topic {
        private final UUID id = UUID.randomUUID();
        final List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        final Map<String, String> settings = new HashMap<>(Map.of("cleanup.policy", "delete"));
        long start;
        long end;

        void truncate(long offset) {
            records.removeIf(record -> record.offset() >= offset);
            end = offset;
        }

        void expire() {
            records.clear();
            start = end;
        }
    }

    final Map<String, Topic> visible = new HashMap<>();
    final Set<String> hidden = new HashSet<>();
    final Set<String> offline = new HashSet<>();
    long recordsRead;
    Duration nextReadTakes = Duration.ZERO;

    Topic topic(String name) {
        return visible.computeIfAbsent(name, unused -> new Topic());
    }

    void publish(String name, List<String> ids) {
        Topic topic = topic(name);
        for (String id : ids) {
            ConsumerRecord<byte[], byte[]> record = new ConsumerRecord<>(name, 0, topic.end++, null, null);
            record.headers().add("id", id.getBytes(StandardCharsets.UTF_8));
            topic.records.add(record);
        }
    }

    @Override
    public Set<String> topics() {
        return Stream.concat(visible.keySet().stream(), Stream.of("__debezium-heartbeat.outbox"))
                .collect(Collectors.toSet());
    }

    @Override
    public boolean isHidden(String topic) {
        return hidden.contains(topic);
    }

    @Override
    public List<Range> ranges() {
        List<Range> ranges = new ArrayList<>();
        visible.forEach((name, topic) ->
                ranges.add(new Range(name + "/" + topic.id, new TopicPartition(name, 0), topic.start, topic.end)));
        return ranges;
    }

    @Override
    public List<Range> ranges(Set<String> names) throws InterruptedException {
        if (names.stream().anyMatch(offline::contains)) {
            throw new TimeoutException("no leader: " + offline);
        }
        return TopicLog.super.ranges(names);
    }

    @Override
    public Set<String> offline() {
        return offline;
    }

    /** A topic without settings stands for one that the user may not describe. */
    @Override
    public Map<String, Config> configs(Set<String> names) {
        return names.stream()
                .filter(name -> !topic(name).settings.isEmpty())
                .collect(Collectors.toMap(
                        name -> name,
                        name -> new Config(topic(name).settings.entrySet().stream()
                                .map(each -> new ConfigEntry(each.getKey(), each.getValue()))
                                .toList())));
    }

    @Override
    public Map<TopicPartition, Instant> oldest(Set<TopicPartition> partitions) {
        return Map.of();
    }

    @Override
    public void read(List<Range> ranges, TopicScanner.Batches<ConsumerRecord<byte[], byte[]>> batches)
            throws SQLException {
        LockSupport.parkNanos(nextReadTakes.toNanos());
        nextReadTakes = Duration.ZERO;
        for (Range range : ranges) {
            List<ConsumerRecord<byte[], byte[]>> batch = topic(range.partition().topic()).records.stream()
                    .filter(record -> record.offset() >= range.start() && record.offset() < range.end())
                    .toList();
            recordsRead += batch.size();
            batches.accept(batch);
        }
    }

    @Override
    public void close() {}
}
