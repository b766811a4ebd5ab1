package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.rule.Rewind;
import io.outboxcdc.delivery.table.UnfinishedList;
import io.outboxcdc.sql.internal.task.ListPosition;

import java.util.Optional;

/**
 * What is known about delivery before Kafka is read.
 *
 * @param usesCheckpoints whether to leave out what the audit has verified
 * @param list the list of an earlier recovery, whose unpublished events nothing but a record excuses
 * @param position how far the connector has published a list
 */
public record PriorEvidence(
        boolean usesCheckpoints,
        Optional<UnfinishedList> list,
        Optional<ListPosition> position,
        Optional<Rewind> rewind) {
    public static final PriorEvidence NONE =
            new PriorEvidence(false, Optional.empty(), Optional.empty(), Optional.empty());
    public static final PriorEvidence CHECKPOINTS =
            new PriorEvidence(true, Optional.empty(), Optional.empty(), Optional.empty());

    Optional<String> listedIds() {
        return list.map(unfinished -> unfinished.unpublishedIds(position));
    }
}
