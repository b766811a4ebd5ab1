package io.outboxcdc.router.internal.acks;

import io.outboxcdc.router.internal.acks.Acknowledgements.Reuse;
import io.outboxcdc.router.internal.acks.Logs.End;
import io.outboxcdc.router.internal.acks.TopicMarks.Mark;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Compares what Kafka acknowledged to a task with what it holds now. Expiry and compaction move no end offset back, and a deleted
 * topic is taken for an operator's decision. Thread-safe.
 */
public final class LossDetector {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration BRIEF_TIMEOUT = Duration.ofMillis(500);

    /** A broker can answer from stale metadata, so a loss counts only if it is seen again after this pause. */
    private static final Duration SECOND_LOOK = Duration.ofMillis(500);

    /** Sorts heartbeat partitions last, so that an error message names an event partition. */
    private static final Comparator<TopicPartition> EVENTS_FIRST =
            Comparator.comparing(partition -> partition.topic().startsWith("__"));

    private record Comparison(Set<String> deleted, Optional<String> loss, boolean complete) {}

    private final Acknowledgements acknowledgements = new Acknowledgements();
    private final Lock checking = new ReentrantLock();
    private final Logs logs;
    private volatile Optional<String> clusterId = Optional.empty();
    private volatile Optional<String> loss = Optional.empty();
    private volatile Function<String, ConnectException> failure = ConnectException::new;
    private volatile AcksLabel label = AcksLabel.OFF;
    private volatile boolean topicDeleted;

    public LossDetector(Logs logs) {
        this.logs = logs;
    }

    /** Records an acknowledgement. Never waits for Kafka. {@code sequence} counts the producer's sends from 1. */
    public void acknowledged(long sequence, RecordMetadata record) {
        if (record.hasOffset()) {
            acknowledgements.add(sequence, record);
        }
    }

    /** Empty until Kafka has answered. */
    public Optional<String> clusterId() {
        if (clusterId.isEmpty()) {
            clusterId = logs.clusterId(TIMEOUT);
        }
        return clusterId;
    }

    /** Takes over the acknowledged offsets that an earlier task stored. */
    public void adopt(Map<String, TopicMarks> stored) {
        acknowledgements.adopt(stored);
    }

    public Map<String, TopicMarks> marks() {
        return acknowledgements.marks();
    }

    /**
     * The acknowledged end offset of each partition. {@code withMarkers} adds the marker that ends the last transaction on each
     * partition.
     */
    public PartitionEnds ends(boolean withMarkers) {
        return acknowledgements.ends(withMarkers);
    }

    public AcksLabel label() {
        return label;
    }

    public void labelWith(AcksLabel sinceReceipt) {
        label = sinceReceipt;
    }

    /** Starts over, for a task that is about to deliver everything again. */
    public void reset() {
        marks().keySet().forEach(acknowledgements::forget);
        loss = Optional.empty();
    }

    /** Whether some acknowledged records could not be checked because their topic is gone. */
    public boolean sawDeletedTopic() {
        return topicDeleted;
    }

    /** What Kafka has lost. It waits for Kafka only after an offset was reused, to rule out a recreated topic. */
    public Optional<String> loss() {
        for (Optional<Reuse> reuse = acknowledgements.reuse();
                loss.isEmpty() && reuse.isPresent();
                reuse = acknowledgements.reuse()) {
            check();
            if (acknowledgements.reuse().equals(reuse)) {
                loss = reuse.map(found -> describe(found.partition(), found.offset(), found.acknowledgedEnd()));
            }
        }
        return loss;
    }

    /** Sets the exception that {@link #throwIfLost} throws for a loss. */
    public void failWith(Function<String, ConnectException> taskFailure) {
        failure = taskFailure;
    }

    public void throwIfLost() {
        // Look up the ids of newly written topics now. Without its id, a topic that is recreated before the next check
        // would look truncated.
        Set<String> added = acknowledgements.takeUnidentified();
        if (!added.isEmpty()) {
            logs.topicIds(added, BRIEF_TIMEOUT)
                    .forEach((name, id) -> id.ifPresent(found -> acknowledgements.identify(name, found)));
        }
        Optional<String> found = loss();
        if (found.isPresent()) {
            throw failure.apply(found.get());
        }
    }

    /**
     * Compares the acknowledged offsets with Kafka, and records any loss for {@link #loss}. Returns whether Kafka answered for
     * every partition.
     */
    public boolean check() {
        checking.lock();
        try {
            return check(TIMEOUT);
        } finally {
            checking.unlock();
        }
    }

    /** Checks Kafka with a short timeout, so that a stopping task can store current topic ids and leader epochs. */
    public void checkBriefly() {
        if (checking.tryLock()) {
            try {
                compare(BRIEF_TIMEOUT);
            } finally {
                checking.unlock();
            }
        }
    }

    private boolean check(Duration timeout) {
        Comparison first = compare(timeout);
        if (first.deleted.isEmpty() && first.loss.isEmpty()) {
            return first.complete;
        }
        LockSupport.parkNanos(SECOND_LOOK.toNanos());
        Comparison second = compare(timeout);
        second.deleted.stream().filter(first.deleted::contains).forEach(topic -> {
            topicDeleted = true;
            acknowledgements.forget(topic);
        });
        if (first.loss.isPresent() && loss.isEmpty()) {
            loss = second.loss;
        }
        return second.complete
                && first.deleted.containsAll(second.deleted)
                && (second.loss.isEmpty() || loss.isPresent());
    }

    private Comparison compare(Duration timeout) {
        // Copy the marks before asking Kafka, so that its answers cover every one of them.
        Map<String, TopicMarks> topics = marks();
        if (topics.isEmpty()) {
            return new Comparison(Set.of(), Optional.empty(), true);
        }
        Map<String, Optional<String>> ids = logs.topicIds(topics.keySet(), timeout);
        Set<String> deleted = new HashSet<>();
        Map<TopicPartition, Mark> marks = new HashMap<>();
        ids.forEach((name, id) -> {
            TopicMarks topic = Objects.requireNonNull(topics.get(name));
            if (id.filter(found -> topic.id().isEmpty() || found.equals(topic.id()))
                    .isEmpty()) {
                deleted.add(name);
            } else {
                acknowledgements.identify(name, id.get());
                topic.partitions().forEach((number, mark) -> marks.put(new TopicPartition(name, number), mark));
            }
        });
        Map<TopicPartition, End> ends = marks.isEmpty() ? Map.of() : logs.ends(marks.keySet(), timeout);
        Map<TopicPartition, Long> surviving = surviving(marks, ends, timeout);
        for (Map.Entry<TopicPartition, End> entry : ends.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(EVENTS_FIRST))
                .toList()) {
            TopicPartition partition = entry.getKey();
            End end = entry.getValue();
            Mark mark = Objects.requireNonNull(marks.get(partition));
            long expected = mark.reached();
            long kept = surviving.getOrDefault(partition, mark.checkedEnd());
            if (end.offset() < expected || kept < mark.checkedEnd()) {
                long from = kept < mark.checkedEnd() ? kept : end.offset();
                return new Comparison(deleted, Optional.of(describe(partition, from, expected)), true);
            }
            if (surviving.containsKey(partition)) {
                // Add one to the acknowledged offset, to include the commit marker.
                acknowledgements.checked(partition, Math.min(end.offset(), mark.end() + 1), end.epoch());
            }
        }
        return new Comparison(
                deleted, Optional.empty(), ids.size() == topics.size() && surviving.size() == marks.size());
    }

    /**
     * Finds truncated partitions. Other producers, such as shards, can refill a truncated partition. Its leader epochs still show
     * the truncation.
     */
    private Map<TopicPartition, Long> surviving(
            Map<TopicPartition, Mark> marks, Map<TopicPartition, End> ends, Duration timeout) {
        Map<TopicPartition, Long> surviving = new HashMap<>();
        Map<TopicPartition, End> ofEarlierLeader = new HashMap<>();
        ends.forEach((partition, end) -> {
            Mark mark = Objects.requireNonNull(marks.get(partition));
            if (mark.epoch() >= 0 && end.epoch() > mark.epoch()) {
                ofEarlierLeader.put(partition, new End(mark.checkedEnd(), mark.epoch()));
            } else {
                surviving.put(partition, mark.checkedEnd());
            }
        });
        if (!ofEarlierLeader.isEmpty()) {
            surviving.putAll(logs.surviving(ofEarlierLeader, timeout));
        }
        return surviving;
    }

    private static String describe(TopicPartition partition, long from, long end) {
        return "partition " + partition + " went back from offset " + end + " to " + from;
    }
}
