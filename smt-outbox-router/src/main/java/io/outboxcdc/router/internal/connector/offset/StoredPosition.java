package io.outboxcdc.router.internal.connector.offset;

import java.util.Map;
import java.util.Optional;

/**
 * What a stored offset says about the stream.
 *
 * @param commit every transaction that ends at or before this LSN was delivered
 * @param farthest the highest LSN in the offset
 * @param transaction the id of the last transaction that was read; 0 if unknown
 * @param commitMicros that transaction's commit time, or the time of the start if none was read
 */
public record StoredPosition(Kind kind, long commit, long farthest, long transaction, long commitMicros) {

    public enum Kind {
        /** Where a stream started, which need not be the end of a WAL message. */
        START,
        /** After a commit, or after a message outside a transaction. */
        BETWEEN_TRANSACTIONS,
        IN_TRANSACTION
    }

    /** Empty for Debezium's first heartbeat and snapshot. Their LSN is the end of the WAL, which the stream has not reached. */
    public static Optional<StoredPosition> of(Map<String, ?> offset) {
        long commit = SourceOffset.number(
                offset, offset.get(SourceOffset.COMMIT) == null ? SourceOffset.PROCESSED : SourceOffset.COMMIT);
        if (commit == 0) {
            return Optional.empty();
        }
        long time = SourceOffset.number(offset, SourceOffset.COMMIT_TIME);
        if (!SourceOffset.isOfStream(offset)) {
            return Optional.of(new StoredPosition(Kind.START, commit, commit, 0, time));
        }
        long transaction = SourceOffset.number(offset, SourceOffset.TRANSACTION);
        boolean open = transaction != 0 && !"COMMIT".equals(offset.get(SourceOffset.TYPE));
        long farthest = Math.max(commit, SourceOffset.number(offset, SourceOffset.LSN));
        return Optional.of(new StoredPosition(
                open ? Kind.IN_TRANSACTION : Kind.BETWEEN_TRANSACTIONS, commit, farthest, transaction, time));
    }
}
