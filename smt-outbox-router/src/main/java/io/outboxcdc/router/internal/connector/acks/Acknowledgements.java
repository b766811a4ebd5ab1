package io.outboxcdc.router.internal.connector.acks;

import io.outboxcdc.router.internal.connector.acks.TopicMarks.Mark;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The highest offset that Kafka has acknowledged on each partition. Thread-safe. */
final class Acknowledgements {

    private static final class Topic {
        private final Map<Integer, Partition> partitions = new HashMap<>();
        private String id = "";
    }

    private static final class Partition {
        private long end;
        private long sequence;
        private long checkedEnd;
        private int epoch = -1;
    }

    private final Map<String, Topic> topics = new HashMap<>();
    private final Set<String> unidentified = new HashSet<>();
    private final Map<String, Gap> reuses = new HashMap<>();

    /**
     * Records an acknowledgement. {@code sequence} counts sends from 1, because a retried batch can be acknowledged after a later
     * one.
     */
    synchronized void add(long sequence, RecordMetadata record) {
        Partition known = partition(record.topic(), record.partition());
        if (known.end == 0
                && Objects.requireNonNull(topics.get(record.topic())).id.isEmpty()) {
            unidentified.add(record.topic());
        }
        if (record.offset() >= known.end) {
            known.end = record.offset() + 1;
            known.sequence = sequence;
        } else if (sequence > known.sequence) {
            reuses.putIfAbsent(
                    record.topic(),
                    new Gap(new TopicPartition(record.topic(), record.partition()), record.offset(), known.end));
        }
    }

    /** Takes over the acknowledged offsets that an earlier task stored, for the topics that this task has not written. */
    synchronized void adopt(Map<String, TopicMarks> stored) {
        stored.forEach((name, marks) -> {
            if (!topics.containsKey(name)) {
                marks.partitions().forEach((number, mark) -> {
                    partition(name, number).end = mark.end();
                    checked(new TopicPartition(name, number), mark.checkedEnd(), mark.epoch());
                });
                identify(name, marks.id());
            }
        });
    }

    /** The topics that were first written since the last call. */
    synchronized Set<String> takeUnidentified() {
        if (unidentified.isEmpty()) {
            return Set.of();
        }
        Set<String> taken = Set.copyOf(unidentified);
        unidentified.clear();
        return taken;
    }

    synchronized void identify(String name, String id) {
        Optional.ofNullable(topics.get(name))
                .filter(topic -> topic.id.isEmpty())
                .ifPresent(topic -> topic.id = id);
    }

    synchronized void checked(TopicPartition partition, long end, int epoch) {
        Partition known = partition(partition.topic(), partition.partition());
        known.checkedEnd = end;
        known.epoch = epoch;
    }

    synchronized void forget(String topic) {
        topics.remove(topic);
        reuses.remove(topic);
    }

    /** Where Kafka gave a record an offset that an earlier record already had. */
    synchronized Optional<Gap> reuse() {
        return reuses.isEmpty()
                ? Optional.empty()
                : Optional.of(reuses.values().iterator().next());
    }

    synchronized Map<String, TopicMarks> marks() {
        Map<String, TopicMarks> all = new TreeMap<>();
        topics.forEach((name, topic) -> {
            Map<Integer, Mark> marks = new TreeMap<>();
            topic.partitions.forEach(
                    (number, known) -> marks.put(number, new Mark(known.end, known.checkedEnd, known.epoch)));
            all.put(name, new TopicMarks(topic.id, marks));
        });
        return all;
    }

    synchronized PartitionEnds ends(boolean withMarkers) {
        PartitionEnds all = new PartitionEnds();
        topics.forEach((name, topic) -> {
            long[] ends = new long[Collections.max(topic.partitions.keySet()) + 1];
            topic.partitions.forEach((number, known) -> {
                // Count a commit marker only where this task has written. A sequence of 0 comes from an earlier task,
                // which may not have used transactions.
                int marker = withMarkers && known.sequence > 0 ? 1 : 0;
                ends[number] = Math.max(known.end + marker, known.checkedEnd);
            });
            all.topics.put(name, new PartitionEnds.Topic(topic.id, ends));
        });
        return all;
    }

    private Partition partition(String topic, int number) {
        return topics.computeIfAbsent(topic, unused -> new Topic())
                .partitions
                .computeIfAbsent(number, unused -> new Partition());
    }
}
