package io.outboxcdc.it.sql;

import io.outboxcdc.admin.kafka.TopicScanner;
import io.outboxcdc.admin.kafka.TopicScanner.Range;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.ProgressLog;
import io.outboxcdc.operations.internal.selection.AbsencePolicy;
import io.outboxcdc.operations.internal.selection.MissingEvents;
import io.outboxcdc.operations.internal.selection.PriorEvidence;
import io.outboxcdc.operations.internal.selection.RecoveryKafka;
import io.outboxcdc.operations.internal.selection.Selection;
import io.outboxcdc.operations.internal.selection.SelectionScope;
import io.outboxcdc.operations.slot.Rehearsal;
import io.outboxcdc.operations.slot.SlotReplay;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.operations.topic.ContentDigest;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.TopicLog;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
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

    /** Publishes an event as the scanner of a comparison returns it. */
    ConsumerRecord<byte[], byte[]> publish(String name, String id, String key, String value, Instant time) {
        Topic topic = topic(name);
        ContentDigest digest = new ContentDigest();
        ConsumerRecord<byte[], byte[]> record = new ConsumerRecord<>(
                name,
                0,
                topic.end++,
                time.toEpochMilli(),
                TimestampType.CREATE_TIME,
                0,
                0,
                digest.deserialize(name, key.getBytes(StandardCharsets.UTF_8)),
                digest.deserialize(name, value.getBytes(StandardCharsets.UTF_8)),
                new RecordHeaders().add("id", id.getBytes(StandardCharsets.UTF_8)),
                Optional.empty());
        topic.records.add(record);
        return record;
    }

    /** A selection for slot {@code outbox} that reads these topics. */
    Selection selection(Connection connection, Map<String, String> connector, PriorEvidence prior) throws Exception {
        Pipeline pipeline = Pipeline.of(connector);
        return new Selection(
                SelectionScope.of(connection, "outbox", OutboxTables.of(Optional.of(pipeline)), Optional.empty(), 0),
                new RecoveryKafka(
                        new Properties(),
                        EventTopics.of(pipeline),
                        new ProgressLog(new PrintWriter(Writer.nullWriter())),
                        topics -> this),
                prior);
    }

    Rehearsal rehearse(Connection connection, Map<String, String> connector, AbsencePolicy policy) throws Exception {
        MissingEvents missing = selection(connection, connector, PriorEvidence.NONE)
                .compare(Optional.empty())
                .missingEvents(policy);
        SlotReplay replay =
                new SlotReplay(connection, "outbox", 0, missing.scope().outbox(), Recovery.WRITE_PAUSE);
        replay.limitTo(missing);
        return replay.rehearse(Instant.EPOCH);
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
