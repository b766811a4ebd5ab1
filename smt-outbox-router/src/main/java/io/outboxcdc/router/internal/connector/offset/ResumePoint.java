package io.outboxcdc.router.internal.connector.offset;

import io.outboxcdc.sql.internal.task.OffsetKey;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The position at which a connector resumes. PostgreSQL sends whole transactions in commit order. From the end of the last
 * commit, it therefore sends everything undelivered, and repeats at most the first part of one transaction. A record is skipped
 * only if its offset proves that it belongs to that part.
 *
 * @param stored the offset of the last record that was delivered
 */
public record ResumePoint(Map<String, ?> stored) {

    /** Empty if nothing has been streamed yet, or a snapshot must continue. */
    public static Optional<ResumePoint> of(Map<String, ?> stored) {
        return !OffsetKey.PROCESSED.isIn(stored) || SourceOffset.isOfSnapshot(stored)
                ? Optional.empty()
                : Optional.of(new ResumePoint(stored));
    }

    /**
     * Filters out delivered records. No remaining record, even a heartbeat, moves the offset back, or the next restart would
     * duplicate events.
     */
    public List<SourceRecord> undelivered(List<SourceRecord> records) {
        List<SourceRecord> undelivered = new ArrayList<>(records.size());
        for (SourceRecord record : records) {
            Map<String, ?> offset = record.sourceOffset();
            if (offset == null || !isBehind(offset) || SourceOffset.isOfSnapshot(offset)) {
                undelivered.add(record);
            } else if (!OffsetKey.PROCESSED.isIn(offset)) {
                undelivered.add(SourceOffset.replaced(record, stored));
            }
        }
        return undelivered;
    }

    private boolean isBehind(Map<String, ?> offset) {
        return !OffsetKey.PROCESSED.isIn(offset) || (isOfSameTransaction(offset) && wasRead(offset));
    }

    /**
     * Whether the record was delivered before the stored offset. Within a transaction, LSNs never decrease. One LSN has at most
     * one logical message, and the rows of one WAL record.
     */
    private boolean wasRead(Map<String, ?> offset) {
        if (isBegin(offset) || isBegin(stored)) {
            return isBegin(offset);
        }
        if (OffsetKey.LSN.number(offset) != OffsetKey.LSN.number(stored)) {
            return OffsetKey.LSN.number(offset) < OffsetKey.LSN.number(stored);
        }
        if (SourceOffset.isOfMessage(offset)) {
            return SourceOffset.isOfMessage(stored) || OffsetKey.MESSAGE_BEFORE.isIn(stored);
        }
        return SourceOffset.isOfRow(offset)
                && OffsetKey.ROWS.number(offset)
                        <= (SourceOffset.isOfRow(stored) ? OffsetKey.ROWS : OffsetKey.ROWS_BEFORE).number(stored);
    }

    private static boolean isBegin(Map<String, ?> offset) {
        return "BEGIN".equals(OffsetKey.TYPE.text(offset));
    }

    /** The transaction id alone is not enough, because a restored database reuses ids. */
    private boolean isOfSameTransaction(Map<String, ?> offset) {
        long transaction = OffsetKey.TRANSACTION.number(stored);
        return transaction != 0
                && OffsetKey.TRANSACTION.number(offset) == transaction
                && OffsetKey.COMMIT_TIME.number(offset) == OffsetKey.COMMIT_TIME.number(stored);
    }
}
