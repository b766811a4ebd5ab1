package io.outboxcdc.router.internal.connector.acks;

import io.outboxcdc.router.internal.connector.acks.Logs.End;
import io.outboxcdc.router.internal.connector.acks.TopicMarks.Mark;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Compares what Kafka acknowledged to a task with what it holds now. Expiry and compaction move no end offset back, and a deleted
 * topic is taken for an operator's decision. Thread-safe.
 */
public final class LossDetector {

    private static final Logger LOG = LoggerFactory.getLogger(LossDetector.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration BRIEF_TIMEOUT = Duration.ofMillis(500);

    /** Metadata and commit markers take a moment to spread, so a loss counts only if it is seen again after this pause. */
    private static final Duration SECOND_LOOK = Duration.ofMillis(500);

    private record Comparison(Set<String> deleted, List<Gap> gaps, List<Shortfall> shortfalls, boolean complete) {}

    private final Acknowledgements acknowledgements = new Acknowledgements();
    private final Lock checking = new ReentrantLock();
    private final Logs logs;
    private volatile Optional<String> clusterId = Optional.empty();
    private volatile Optional<String> loss = Optional.empty();
    private volatile String shortfalls = "";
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
        shortfalls = "";
    }

    /** Whether some acknowledged records could not be checked because their topic is gone. */
    public boolean sawDeletedTopic() {
        return topicDeleted;
    }

    /** What Kafka has lost. It waits for Kafka only after an offset was reused, to rule out a recreated topic. */
    public Optional<String> loss() {
        for (Optional<Gap> reuse = acknowledgements.reuse();
                loss.isEmpty() && reuse.isPresent();
                reuse = acknowledgements.reuse()) {
            check();
            if (acknowledgements.reuse().equals(reuse)) {
                loss = reuse.map(Gap::describe);
            }
        }
        return loss;
    }

    /** The {@link Shortfall}s of {@link #loss}, as text. Empty if a reused offset or a leader epoch proves the loss. */
    public String shortfalls() {
        return acknowledgements.reuse().isEmpty() ? shortfalls : "";
    }

    /** Whether Kafka disproves a loss for which an earlier task stored these {@link #shortfalls}. */
    public boolean disproves(String stored) {
        List<Shortfall> reported = Shortfall.parse(stored);
        return !reported.isEmpty() && reported.stream().allMatch(each -> each.isDisprovedBy(logs, TIMEOUT));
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
                compare(BRIEF_TIMEOUT, false);
            } finally {
                checking.unlock();
            }
        }
    }

    private boolean check(Duration timeout) {
        Comparison first = compare(timeout, false);
        if (first.deleted.isEmpty() && first.gaps.isEmpty()) {
            return first.complete;
        }
        LockSupport.parkNanos(SECOND_LOOK.toNanos());
        Comparison second = compare(timeout, true);
        second.deleted.stream().filter(first.deleted::contains).forEach(topic -> {
            topicDeleted = true;
            acknowledgements.forget(topic);
        });
        if (!first.gaps.isEmpty() && !second.gaps.isEmpty() && loss.isEmpty()) {
            shortfalls = second.shortfalls.size() == second.gaps.size()
                    ? second.shortfalls.stream().map(Shortfall::text).collect(Collectors.joining(" "))
                    : "";
            loss = Optional.of(Collections.min(second.gaps, Gap.EVENTS_FIRST).describe());
        }
        return second.complete
                && first.deleted.containsAll(second.deleted)
                && (second.gaps.isEmpty() || loss.isPresent());
    }

    private Comparison compare(Duration timeout, boolean confirm) {
        // Copy the marks before asking Kafka, so that its answers cover every one of them.
        Map<String, TopicMarks> topics = marks();
        if (topics.isEmpty()) {
            return new Comparison(Set.of(), List.of(), List.of(), true);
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
        if (confirm) {
            ends = withoutStale(marks, ends, timeout);
        }
        Map<TopicPartition, Long> surviving = surviving(marks, ends, timeout);
        List<Gap> gaps = new ArrayList<>();
        List<Shortfall> shortfalls = new ArrayList<>();
        ends.forEach((partition, end) -> {
            Mark mark = Objects.requireNonNull(marks.get(partition));
            long kept = surviving.getOrDefault(partition, mark.checkedEnd());
            if (end.offset() < mark.reached() || kept < mark.checkedEnd()) {
                Gap gap = new Gap(partition, kept < mark.checkedEnd() ? kept : end.offset(), mark.reached());
                gaps.add(gap);
                if (end.offset() < mark.reached() && end.epoch() >= 0) {
                    shortfalls.add(new Shortfall(gap, end.epoch(), end.epoch() > mark.epoch()));
                }
            } else if (surviving.containsKey(partition)) {
                // Add one to the acknowledged offset, to include the commit marker.
                acknowledgements.checked(partition, Math.min(end.offset(), mark.end() + 1), end.epoch());
            }
        });
        boolean complete = ids.size() == topics.size() && surviving.size() == marks.size();
        return new Comparison(deleted, gaps, shortfalls, complete || !gaps.isEmpty());
    }

    /** Drops each end that is too low unless the partition's current leader confirms it. That partition counts as unanswered. */
    private Map<TopicPartition, End> withoutStale(
            Map<TopicPartition, Mark> marks, Map<TopicPartition, End> ends, Duration timeout) {
        Set<TopicPartition> unconfirmed = new HashSet<>(ends.keySet());
        BiPredicate<TopicPartition, Long> tooLow = (partition, end) ->
                end < Objects.requireNonNull(marks.get(partition)).reached();
        unconfirmed.removeIf(partition -> !tooLow.test(
                partition, Objects.requireNonNull(ends.get(partition)).offset()));
        logs.confirmedEnds(Set.copyOf(unconfirmed), timeout).forEach((partition, end) -> {
            if (tooLow.test(partition, end)) {
                unconfirmed.remove(partition);
            } else {
                LOG.info("Ignoring the end offset that a former leader reports for {}", partition);
            }
        });
        Map<TopicPartition, End> current = new HashMap<>(ends);
        current.keySet().removeAll(unconfirmed);
        return current;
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
}
