package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.continuity.Situation.Forked;
import io.outboxcdc.router.internal.connector.continuity.Situation.Restored;
import io.outboxcdc.router.internal.connector.continuity.Situation.SameHistory;
import io.outboxcdc.router.internal.connector.continuity.Situation.SlotLeads;
import io.outboxcdc.router.internal.connector.offset.StoredPosition;
import io.outboxcdc.router.internal.connector.offset.StoredPosition.Kind;
import io.outboxcdc.sql.internal.task.ConnectorOffset;

import java.sql.SQLException;
import java.util.Optional;

/**
 * How a slot relates to the stored offset. After a failover or restore, the same LSN can name other WAL, so the offset counts only
 * as far as the server confirms it. The <em>fork</em> is where the server left the offset's timeline. The <em>shared LSN</em> is the
 * offset's, but at most the fork, or without one, the end of the server's WAL.
 */
sealed interface Situation {

    /** An ordinary restart: what follows this LSN in the slot is exactly what follows the offset. */
    record SameHistory(long lsn) implements Situation {}

    /** The slot has passed the shared LSN, so events may lie between. */
    record SlotLeads(long sharedLsn) implements Situation {}

    /**
     * A failover, after which the slot's transactions up to the shared LSN were all delivered.
     *
     * @param commitMicros none of them committed later
     * @param matchesOffset whether they are exactly what the task had read when it stored the offset
     */
    record Forked(long fork, long sharedLsn, long commitMicros, boolean matchesOffset) implements Situation {}

    /** A restore: the slot does not contain the offset, but all events before the slot were delivered. */
    record Restored() implements Situation {}

    /** The slot does not contain the offset, and nothing shows that the events before it were delivered. */
    record Unexplained() implements Situation {}

    /** Decodes the server's slot up to the shared LSN. It looks beyond only if the answer depends on it, since that can take long. */
    static Situation classify(
            StoredPosition offset, ConnectorOffset labels, ServerSnapshot server, Optional<SlotOutline> contents)
            throws SQLException {
        long slotLsn = server.slot().orElseThrow().confirmed();
        Optional<Long> fork = labels.timeline().flatMap(server.history()::fork);
        long sharedLsn = Math.min(offset.commit(), fork.orElse(server.history().end()));
        boolean reachesOffset = sharedLsn == offset.commit();
        SkippedRange skipped = new SkippedRange(contents, offset, slotLsn, sharedLsn);

        // A lead is harmless if the slot's next transaction is the partly delivered one.
        if (slotLsn > sharedLsn) {
            return skipped.precedesOffsetTransaction(server.history().end())
                    ? new SameHistory(slotLsn)
                    : new SlotLeads(sharedLsn);
        }
        // The task did not choose the position of a promoted standby's slot, or of one that its driver confirms.
        boolean matches = skipped.matchesOffset(/* movedByOthers= */ fork.isPresent() || labels.slotMayLead());
        // The commit of a partly delivered transaction can have followed the fork, and so be missing here.
        boolean commitMayBeLost = fork.isPresent() && offset.kind() == Kind.IN_TRANSACTION;
        if (reachesOffset
                && ((matches && !commitMayBeLost)
                        || skipped.precedesOffsetTransaction(server.history().end()))) {
            return new SameHistory(sharedLsn);
        }
        // Timeline ids are reused after a restore, so the slot's contents must agree with the fork.
        if (fork.isPresent() && !skipped.hasLaterCommit() && (!reachesOffset || matches)) {
            return new Forked(fork.get(), sharedLsn, skipped.latestCommitMicros(), matches);
        }
        // The slot lacks nothing if it is older than the offset, or reached its position by being read.
        boolean wasRead =
                server.registration().filter(row -> row.wasReadTo(slotLsn)).isPresent();
        return skipped.beginsBeforeOffset() || wasRead ? new Restored() : new Unexplained();
    }
}
