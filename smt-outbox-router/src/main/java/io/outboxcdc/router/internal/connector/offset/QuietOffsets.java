package io.outboxcdc.router.internal.connector.offset;

import io.outboxcdc.router.internal.connector.offset.StoredPosition.Kind;
import io.outboxcdc.router.internal.connector.offset.StoredPosition.Quiet;
import io.outboxcdc.sql.internal.task.OffsetKey;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lets heartbeats confirm WAL that has no events. A {@link QuietRange} is WAL without a commit or message of the slot, and ends at
 * a keepalive of the server. This class moves the offsets that lie in such a range to its end. That skips nothing, however far the
 * reader is ahead, because records that are still queued lie outside the range. Use one instance per stream, on the task's thread.
 */
public final class QuietOffsets {

    /** Where the offsets would be without keepalives: at the end of a message if {@code afterMessage}, else at a stream's start. */
    private long unmovedLsn;

    private boolean afterMessage;
    private long movedLsn;

    /** The keepalives since {@link #unmovedLsn} that offsets were moved to. A later start recognizes its slot by them. */
    private QuietPositions keepalives = QuietPositions.NONE;

    private String keepalivesText = "";

    /** {@code resumed} is the stored offset, if the stream starts exactly there. */
    public QuietOffsets(Optional<StoredPosition> resumed) {
        resumed.ifPresent(stored -> {
            unmovedLsn = stored.lastMessageEnd();
            movedLsn = stored.commit();
            afterMessage = stored.quiet().map(Quiet::afterMessage).orElse(stored.kind() == Kind.BETWEEN_TRANSACTIONS);
            setKeepalives(stored.quiet().map(Quiet::positions).orElse(QuietPositions.NONE));
        });
    }

    /** {@code start} is where the stream started, and {@code slotRestart} a recent {@code restart_lsn} of its slot. */
    public List<SourceRecord> advanced(List<SourceRecord> records, long start, QuietRange range, long slotRestart) {
        resetIfPassed(start, /* endsMessage= */ false);
        List<SourceRecord> advanced = new ArrayList<>(records.size());
        for (SourceRecord record : records) {
            advanced.add(record.sourceOffset() == null ? record : advance(record, range, slotRestart));
        }
        return advanced;
    }

    private SourceRecord advance(SourceRecord record, QuietRange range, long slotRestart) {
        Map<String, ?> offset = record.sourceOffset();
        resetIfPassed(OffsetKey.COMMIT.number(offset), /* endsMessage= */ true);
        if (range.since() <= movedLsn && movedLsn < range.until() && SourceOffset.isBetweenTransactions(offset)) {
            moveToKeepalive(range.until(), slotRestart);
        }
        if (movedLsn == unmovedLsn) {
            return record;
        }
        // At a start, Debezium searches for an ordinary offset's last message, but no message ends at a keepalive.
        Map<String, Object> moved = new HashMap<>(
                SourceOffset.isBetweenTransactions(offset)
                        ? SourceOffset.startingAt(offset, movedLsn, OffsetKey.COMMIT_TIME.number(offset))
                        : offset);
        // The next transaction's rows also get the moved LSN, or their offsets would be before the confirmed slot.
        OffsetKey.COMMIT.put(moved, movedLsn);
        OffsetKey.QUIET_SINCE.put(moved, unmovedLsn);
        OffsetKey.QUIET_AFTER_MESSAGE.put(moved, afterMessage);
        OffsetKey.SLOT_RESTART.put(moved, slotRestart);
        OffsetKey.QUIET_POSITIONS.put(moved, keepalivesText);
        return SourceOffset.replaced(record, moved);
    }

    /**
     * Stops one byte short if the list has no room for the keepalive. That LSN needs no entry, because it is odd, and no recreated
     * slot begins at an odd LSN. If the same keepalive is seen again, the server is idle, and the list may grow longer.
     */
    private void moveToKeepalive(long keepalive, long slotRestart) {
        boolean serverIdle = movedLsn == keepalive - 1;
        setKeepalives(keepalives.notBefore(slotRestart).plusIfRoom(keepalive, serverIdle));
        movedLsn = keepalives.includes(keepalive) ? keepalive : keepalive - 1;
    }

    private void resetIfPassed(long lsn, boolean endsMessage) {
        if (lsn > movedLsn) {
            unmovedLsn = lsn;
            movedLsn = lsn;
            afterMessage = endsMessage;
            setKeepalives(QuietPositions.NONE);
        }
    }

    private void setKeepalives(QuietPositions latest) {
        keepalives = latest;
        keepalivesText = latest.text();
    }
}
