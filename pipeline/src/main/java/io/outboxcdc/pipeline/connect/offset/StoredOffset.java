package io.outboxcdc.pipeline.connect.offset;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.Safeguard;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The position that a Debezium PostgreSQL connector has stored with Connect.
 *
 * @param committed the end of the last transaction that was sent completely, or a later keepalive ({@code lsn_commit}); empty before the first
 * @param processed the last change that was sent completely ({@code lsn_proc})
 * @param latest the last change that was sent ({@code lsn})
 * @param time when the transaction of that change was committed ({@code ts_usec})
 * @param timeline of these positions; stored only by a task that checks continuity
 * @param divergence kept by the task for seven days
 * @param deliveryGuard whether the task had installed its delivery guard
 * @param recovery empty unless the task still has a recovery's events to publish
 * @param publishedSince the transaction with which the connector first streamed
 */
public record StoredOffset(
        Optional<Lsn> committed,
        Optional<Lsn> processed,
        Optional<Lsn> latest,
        Optional<Instant> time,
        Optional<Integer> timeline,
        Optional<Divergence> divergence,
        Optional<Boolean> deliveryGuard,
        Optional<String> systemIdentifier,
        WorkerSettings worker,
        Set<Safeguard> safeguardsOff,
        Optional<RecoveryProgress> recovery,
        Optional<Long> publishedSince) {

    /** An offset of a task that streams. */
    public StoredOffset(
            Optional<Lsn> committed,
            Optional<Lsn> processed,
            Optional<Lsn> latest,
            Optional<Instant> time,
            Optional<Integer> timeline,
            Optional<Divergence> divergence,
            Optional<Boolean> deliveryGuard,
            Optional<String> systemIdentifier,
            WorkerSettings worker,
            Set<Safeguard> safeguardsOff) {
        this(
                committed,
                processed,
                latest,
                time,
                timeline,
                divergence,
                deliveryGuard,
                systemIdentifier,
                worker,
                safeguardsOff,
                Optional.empty(),
                Optional.empty());
    }

    public Optional<Lsn> farthest() {
        return Stream.of(committed, processed, latest).flatMap(Optional::stream).max(Lsn::compareTo);
    }

    /** Whether the task that stored it allowed the slot to pass it. */
    public boolean slotMayLead() {
        return safeguardsOff.contains(Safeguard.GAP_DETECTION);
    }

    /** A copy with all three LSNs set to {@code position} and no commit time. */
    public StoredOffset movedTo(Optional<Lsn> position) {
        return new StoredOffset(
                position,
                position,
                position,
                Optional.empty(),
                timeline,
                divergence,
                deliveryGuard,
                systemIdentifier,
                worker,
                safeguardsOff);
    }

    /** Whether the task will compare it with the server's history before reading. Older plugins store no timeline, and do not. */
    public boolean isCheckedBy(Pipeline pipeline) {
        return timeline.isPresent() && pipeline.usesOutboxConnector();
    }

    /** Whether it was stored before the promotion that began this timeline. */
    public boolean precedes(int serverTimeline) {
        return timeline.filter(stored -> stored < serverTimeline).isPresent();
    }
}
