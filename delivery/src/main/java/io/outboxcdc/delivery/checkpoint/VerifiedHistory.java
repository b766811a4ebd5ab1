package io.outboxcdc.delivery.checkpoint;

import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.TopicPartition;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The transactions whose events the audit has all found in Kafka: those between two checkpoints, if the running total of
 * rows without a record did not change, except for rows that an incomplete checkpoint skipped as backdated. A recovery compares only the other transactions.
 */
public final class VerifiedHistory {

    /**
     * Transactions that are not verified, and the offsets between which their records are expected.
     *
     * @param contains the SQL condition, given SQL for a row's transaction and creation time
     * @param until empty for the stretch after the last checkpoint
     */
    public record Stretch(
            BinaryOperator<String> contains,
            Map<TopicPartition, Long> from,
            Optional<Map<TopicPartition, Long>> until) {

        public Range of(Range all) {
            long end = until.map(ends -> Math.min(all.end(), ends.getOrDefault(all.partition(), 0L)))
                    .orElse(all.end());
            return new Range(all.topicId(), all.partition(), all.start(), end)
                    .from(from.getOrDefault(all.partition(), 0L));
        }
    }

    public static final VerifiedHistory NONE = new VerifiedHistory(Checkpoints.NONE);

    private final Checkpoints checkpoints;

    /** Drops the last checkpoints if they add no verified transactions. */
    private VerifiedHistory(Checkpoints candidates) {
        List<StoredCheckpoint> all = candidates.all();
        long end = IntStream.range(1, all.size())
                .filter(i -> all.get(i).unproven() == all.get(i - 1).unproven())
                .mapToLong(i -> all.get(i).xid())
                .max()
                .orElse(0);
        checkpoints = candidates.takeWhile(each -> each.xid() <= end);
    }

    /**
     * The history that these checkpoints verify. It is empty if a topic may be compacted, where a lost record looks like a
     * compacted one.
     */
    public static VerifiedHistory of(Checkpoints candidates, TopicLog log, EventTopics topics)
            throws SQLException, InterruptedException {
        Checkpoints valid = candidates.validIn(log, topics);
        Set<String> read = valid.isEmpty()
                ? Set.of()
                : valid.topics().stream().filter(topics::contains).collect(Collectors.toSet());
        if (read.isEmpty()) {
            return NONE;
        }
        Map<String, Config> configs = log.configs(read);
        return read.stream().anyMatch(topic -> TopicLog.mayCompact(configs.get(topic)))
                ? NONE
                : new VerifiedHistory(valid);
    }

    public Checkpoints checkpoints() {
        return checkpoints;
    }

    public boolean isShorterThan(VerifiedHistory other) {
        return checkpoints.all().size() < other.checkpoints.all().size();
    }

    /** The SQL condition that a row is not verified. */
    public String lacks(String xact, String created) {
        return anyOf(stretches(), xact, created);
    }

    /** The unverified ranges of transactions, in the order of their records. */
    public List<Stretch> stretches() {
        return stretches(checkpoints, StoredCheckpoint::unproven);
    }

    /** The SQL condition that the audit has compared a row, and has either found its event or stored a finding. */
    static String covers(Checkpoints checkpoints, String xact, String created) {
        return "NOT " + anyOf(stretches(checkpoints, StoredCheckpoint::unlisted), xact, created);
    }

    /** The stretches before, after and between the checkpoints in which {@code total} changes. */
    private static List<Stretch> stretches(Checkpoints checkpoints, ToLongFunction<StoredCheckpoint> total) {
        List<StoredCheckpoint> all = checkpoints.all();
        if (all.size() < 2) {
            return List.of(new Stretch((xact, created) -> "true", Map.of(), Optional.empty()));
        }
        List<Stretch> stretches = new ArrayList<>();
        // The first checkpoint does not wait for the delivery of earlier rows, so their records can extend to the
        // second checkpoint.
        stretches.add(new Stretch(
                (xact, created) -> "NOT " + Transactions.since(xact, all.get(0).xid()), Map.of(), ends(all.get(1))));
        int swept = IntStream.range(0, all.size())
                .filter(i -> all.get(i).complete())
                .max()
                .orElse(0);
        stretches.addAll(changes(all.subList(0, swept + 1), total));
        if (swept < all.size() - 1) {
            stretches.add(backdated(all.subList(swept, all.size())));
            stretches.addAll(changes(all.subList(swept, all.size()), total));
        }
        stretches.add(
                new Stretch((xact, created) -> checkpoints.sinceLast(xact), checkpoints.starts(), Optional.empty()));
        return List.copyOf(stretches);
    }

    /** Joins adjacent stretches, to keep the condition short. */
    private static List<Stretch> changes(List<StoredCheckpoint> all, ToLongFunction<StoredCheckpoint> total) {
        List<Stretch> stretches = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < all.size(); i++) {
            if (i == all.size() - 1 || total.applyAsLong(all.get(i)) == total.applyAsLong(all.get(i + 1))) {
                if (start < i) {
                    stretches.add(between(all.get(start), all.get(i)));
                }
                start = i + 1;
            }
        }
        return stretches;
    }

    private static Stretch between(StoredCheckpoint from, StoredCheckpoint until) {
        return new Stretch(
                (xact, created) ->
                        Transactions.since(xact, from.xid()) + " AND NOT " + Transactions.since(xact, until.xid()),
                Checkpoints.starts(from),
                ends(until));
    }

    /** The rows that the windows between these checkpoints have skipped. */
    private static Stretch backdated(List<StoredCheckpoint> unswept) {
        NavigableMap<Long, Instant> windows = new TreeMap<>();
        unswept.forEach(each -> windows.put(each.xid(), each.takenAt()));
        Stretch all = between(unswept.getFirst(), unswept.getLast());
        return new Stretch(
                (xact, created) -> all.contains().apply(xact, created) + " AND "
                        + Backdating.skipped(Transactions.full(xact), created, windows),
                all.from(),
                all.until());
    }

    private static String anyOf(List<Stretch> stretches, String xact, String created) {
        return stretches.stream()
                .map(each -> each.contains().apply(xact, created))
                .collect(Collectors.joining(" OR ", "(", ")"));
    }

    private static Optional<Map<TopicPartition, Long>> ends(StoredCheckpoint checkpoint) {
        return Optional.of(Checkpoints.offsets(checkpoint.ends(), LogPositions.Entry::next));
    }
}
