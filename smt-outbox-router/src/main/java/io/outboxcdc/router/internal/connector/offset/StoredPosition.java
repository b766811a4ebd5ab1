package io.outboxcdc.router.internal.connector.offset;

import io.outboxcdc.sql.internal.task.OffsetKey;

import java.util.Map;
import java.util.Optional;

/**
 * What a stored offset says about the stream.
 *
 * @param commit every transaction that ends at or before this LSN was delivered
 * @param farthest the highest LSN in the offset
 * @param transaction the id of the last transaction that was read; 0 if unknown
 * @param commitMicros that transaction's commit time, or the time of the start if none was read
 * @param quiet present if {@code commit} is the position of a keepalive
 */
public record StoredPosition(
        Kind kind, long commit, long farthest, long transaction, long commitMicros, Optional<Quiet> quiet) {

    /** The values of {@link OffsetKey#OF_KEEPALIVE}. */
    public record Quiet(long since, boolean afterMessage, long slotRestart, QuietPositions positions) {

        /** Whether the slot that the task read can be at this position. Before the last message, the slot's contents decide. */
        public boolean explains(long slot) {
            return slot > since ? positions.includes(slot) : afterMessage || slot >= slotRestart;
        }
    }

    public enum Kind {
        /** Where a stream started, which need not be the end of a WAL message. */
        START,
        /** After a commit, a keepalive, or a message outside a transaction. */
        BETWEEN_TRANSACTIONS,
        IN_TRANSACTION
    }

    /** Empty for Debezium's first heartbeat and snapshot. Their LSN is the end of the WAL, which the stream has not reached. */
    public static Optional<StoredPosition> of(Map<String, ?> offset) {
        long commit = (OffsetKey.COMMIT.isIn(offset) ? OffsetKey.COMMIT : OffsetKey.PROCESSED).number(offset);
        if (commit == 0) {
            return Optional.empty();
        }
        long time = OffsetKey.COMMIT_TIME.number(offset);
        Optional<Quiet> quiet = Optional.of(new Quiet(
                        OffsetKey.QUIET_SINCE.number(offset),
                        OffsetKey.QUIET_AFTER_MESSAGE.isTrue(offset),
                        OffsetKey.SLOT_RESTART.number(offset),
                        QuietPositions.parse(OffsetKey.QUIET_POSITIONS.text(offset))))
                .filter(labels -> labels.since() != 0 && labels.since() < commit);
        if (!SourceOffset.isOfStream(offset)) {
            Kind kind = quiet.isPresent() ? Kind.BETWEEN_TRANSACTIONS : Kind.START;
            return Optional.of(new StoredPosition(kind, commit, commit, 0, time, quiet));
        }
        long transaction = OffsetKey.TRANSACTION.number(offset);
        boolean open = !SourceOffset.isBetweenTransactions(offset);
        long farthest = Math.max(commit, OffsetKey.LSN.number(offset));
        return Optional.of(new StoredPosition(
                open ? Kind.IN_TRANSACTION : Kind.BETWEEN_TRANSACTIONS, commit, farthest, transaction, time, quiet));
    }

    /** What {@link #commit} would be without keepalives. */
    public long lastMessageEnd() {
        return quiet.map(Quiet::since).orElse(commit);
    }
}
