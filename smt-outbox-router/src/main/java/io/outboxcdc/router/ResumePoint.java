package io.outboxcdc.router;

import org.apache.kafka.connect.source.SourceRecord;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.router.SourceOffset.COMMIT;
import static io.outboxcdc.router.SourceOffset.COMMIT_TIME;
import static io.outboxcdc.router.SourceOffset.LSN;
import static io.outboxcdc.router.SourceOffset.PROCESSED;
import static io.outboxcdc.router.SourceOffset.ROWS;
import static io.outboxcdc.router.SourceOffset.TRANSACTION;
import static io.outboxcdc.router.SourceOffset.TYPE;
import static io.outboxcdc.router.SourceOffset.number;

/**
 * Where a connector goes on. PostgreSQL sends whole transactions in the order of their commits, so from the end of the last commit it
 * sends all that was not delivered, and of what was delivered only the first part of one transaction. A record is left out only
 * where its own offset shows that it is of this part; whatever is in doubt is delivered. Pure.
 *
 * @param stored the offset of the last record that was delivered
 */
record ResumePoint(Map<String, ?> stored) {

    /** A message has the LSN of its end, which is that of a row directly behind it; so it counts as row 0. */
    private static final Comparator<Map<String, ?>> WITHIN_TRANSACTION = Comparator.<Map<String, ?>>comparingLong(
                    offset -> "BEGIN".equals(offset.get(TYPE)) ? 0 : number(offset, LSN))
            .thenComparingLong(offset -> SourceOffset.isOfRow(offset) ? number(offset, ROWS) : 0);

    /** Empty where nothing was read from the stream yet, or a snapshot has to go on. */
    static Optional<ResumePoint> of(Map<String, ?> stored) {
        return stored.get(PROCESSED) == null || SourceOffset.isOfSnapshot(stored)
                ? Optional.empty()
                : Optional.of(new ResumePoint(stored));
    }

    /** The offset that Debezium is to start from. Before the first commit none lies between the slot and the last message. */
    Map<String, ?> lastCommit() {
        long commit = number(stored, stored.get(COMMIT) == null ? PROCESSED : COMMIT);
        Map<String, Object> offset = new HashMap<>(stored);
        offset.keySet().removeAll(List.of(PROCESSED, ROWS, TYPE));
        offset.put(LSN, commit);
        offset.put(COMMIT, commit);
        return offset;
    }

    /** No record that is left takes the stored offset back, not a heartbeat either: the next restart would repeat events. */
    List<SourceRecord> undelivered(List<SourceRecord> records) {
        List<SourceRecord> undelivered = new ArrayList<>(records.size());
        for (SourceRecord record : records) {
            Map<String, ?> offset = record.sourceOffset();
            if (offset == null || !isBehind(offset) || SourceOffset.isOfSnapshot(offset)) {
                undelivered.add(record);
            } else if (offset.get(PROCESSED) == null) {
                undelivered.add(SourceOffset.replaced(record, stored));
            }
        }
        return undelivered;
    }

    private boolean isBehind(Map<String, ?> offset) {
        return offset.get(PROCESSED) == null
                || (isOfSameTransaction(offset) && WITHIN_TRANSACTION.compare(offset, stored) <= 0);
    }

    /** The number alone comes again in a database that was restored. */
    private boolean isOfSameTransaction(Map<String, ?> offset) {
        long transaction = number(stored, TRANSACTION);
        return transaction != 0
                && number(offset, TRANSACTION) == transaction
                && number(offset, COMMIT_TIME) == number(stored, COMMIT_TIME);
    }
}
