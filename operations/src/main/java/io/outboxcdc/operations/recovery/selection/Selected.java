package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.rule.ReusedIds;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.Skipped;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of a selection.
 *
 * @param rows the events to publish
 * @param duplicates how many of them Kafka already has
 * @param letters the skipped dead letters, with examples
 * @param holds to be applied in the transaction that lists or reinserts the rows
 */
public record Selected(
        ReplayQueue rows,
        long duplicates,
        Account account,
        RemovedCounts removed,
        List<Skipped> letters,
        Optional<OlderRows> older,
        HoldChanges holds) {

    /**
     * Accounts for the compared rows that are not published, and warns about those that are.
     *
     * @param skipped the number of rows for each reason that applies to any
     * @param reused the ids of published events under which Kafka already has another event
     * @param unproven the rows whose only records may be those of earlier rows
     * @param late the published events that a later event of their aggregate has overtaken
     */
    public record Account(Map<SkipReason, Long> skipped, ReusedIds reused, long unproven, long late) {
        public static Account empty() {
            return new Account(Map.of(), new ReusedIds(), 0, 0);
        }
    }

    /**
     * Counts the rows whose records Kafka may have removed.
     *
     * @param delivered those that were provably delivered before, or whose absence was accepted
     * @param uncertain those that may or may not have been
     */
    public record RemovedCounts(long delivered, long uncertain) {
        public static final RemovedCounts NONE = new RemovedCounts(0, 0);
    }
}
