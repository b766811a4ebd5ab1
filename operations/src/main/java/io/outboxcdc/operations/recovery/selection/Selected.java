package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.Skipped;

import java.util.List;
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
        HoldChanges holds) {}
