package io.outboxcdc.operations.checkpoint;

import io.outboxcdc.admin.kafka.TopicScanner.Range;
import io.outboxcdc.operations.checkpoint.Checkpoints.Stored;
import io.outboxcdc.operations.table.Transactions;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.TopicLog;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.TopicPartition;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The transactions whose events the audit has all found in Kafka: those between two complete checkpoints, if the running total of
 * rows without a record did not change. A recovery compares only the other transactions.
 */
public final class VerifiedHistory {

    /**
     * Transactions that are not verified, and the offsets between which their records are expected.
     *
     * @param until empty for the stretch after the last checkpoint
     */
    public record Stretch(
            UnaryOperator<String> contains, Map<TopicPartition, Long> from, Optional<Map<TopicPartition, Long>> until) {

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
        List<Stored> all = candidates.all();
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
        if (valid.isEmpty() || valid.topics().isEmpty()) {
            return NONE;
        }
        Map<String, Config> configs = log.configs(valid.topics());
        return valid.topics().stream().anyMatch(topic -> TopicLog.mayCompact(configs.get(topic)))
                ? NONE
                : new VerifiedHistory(valid);
    }

    public Checkpoints checkpoints() {
        return checkpoints;
    }

    public boolean isShorterThan(VerifiedHistory other) {
        return checkpoints.all().size() < other.checkpoints.all().size();
    }

    /** The SQL condition that a transaction is not verified. */
    public String lacks(String xact) {
        return stretches().stream()
                .map(each -> each.contains().apply(xact))
                .collect(Collectors.joining(" OR ", "(", ")"));
    }

    /** The unverified ranges of transactions, oldest first. */
    public List<Stretch> stretches() {
        List<Stored> all = checkpoints.all();
        if (all.isEmpty()) {
            return List.of(new Stretch(xact -> "true", Map.of(), Optional.empty()));
        }
        List<Stretch> stretches = new ArrayList<>();
        // The first checkpoint does not wait for the delivery of earlier rows, so their records can extend to the
        // second checkpoint.
        stretches.add(new Stretch(
                xact -> "NOT " + Transactions.since(xact, all.get(0).xid()), Map.of(), ends(all.get(1))));
        for (int i = 1; i < all.size(); i++) {
            Stored from = all.get(i - 1);
            Stored until = all.get(i);
            if (from.unproven() != until.unproven()) {
                stretches.add(new Stretch(
                        xact -> Transactions.since(xact, from.xid()) + " AND NOT "
                                + Transactions.since(xact, until.xid()),
                        Checkpoints.starts(from),
                        ends(until)));
            }
        }
        stretches.add(new Stretch(checkpoints::precede, checkpoints.starts(), Optional.empty()));
        return stretches;
    }

    private static Optional<Map<TopicPartition, Long>> ends(Stored checkpoint) {
        return Optional.of(Checkpoints.offsets(checkpoint.ends(), LogPositions.Entry::next));
    }
}
