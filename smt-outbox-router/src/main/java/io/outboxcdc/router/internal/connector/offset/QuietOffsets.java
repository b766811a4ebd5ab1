package io.outboxcdc.router.internal.connector.offset;

import io.outboxcdc.router.internal.connector.offset.StoredPosition.Kind;
import io.outboxcdc.sql.internal.task.OffsetKey;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Moves offsets to the end of the {@link QuietRange} that they lie in, so that a heartbeat confirms WAL without events. That is safe
 * however far the reader is ahead of the records. Use one instance per stream. Not thread-safe.
 */
public final class QuietOffsets {

    private long since;
    private long position;
    private boolean afterMessage;
    private QuietPositions positions = QuietPositions.NONE;
    private String positionsLabel = "";

    /** {@code resumed} is the stored offset, if the stream starts exactly there. */
    public QuietOffsets(Optional<StoredPosition> resumed) {
        resumed.ifPresent(stored -> {
            position = stored.commit();
            stored.quiet().map(StoredPosition.Quiet::positions).ifPresent(this::list);
            since = stored.lastMessageEnd();
            afterMessage = stored.quiet()
                    .map(StoredPosition.Quiet::afterMessage)
                    .orElse(stored.kind() == Kind.BETWEEN_TRANSACTIONS);
        });
    }

    /** {@code start} is where the stream started, and {@code slotRestart} a recent {@code restart_lsn} of its slot. */
    public List<SourceRecord> advanced(List<SourceRecord> records, long start, QuietRange quiet, long slotRestart) {
        moveTo(start, false);
        List<SourceRecord> advanced = new ArrayList<>(records.size());
        for (SourceRecord record : records) {
            advanced.add(record.sourceOffset() == null ? record : advance(record, quiet, slotRestart));
        }
        return advanced;
    }

    private SourceRecord advance(SourceRecord record, QuietRange quiet, long slotRestart) {
        Map<String, ?> offset = record.sourceOffset();
        moveTo(OffsetKey.COMMIT.number(offset), true);
        if (quiet.since() <= position && position < quiet.until() && SourceOffset.isBetweenTransactions(offset)) {
            long oneShort = quiet.until() - 1;
            list(positions.from(slotRestart).offered(quiet.until(), position == oneShort));
            position = positions.includes(quiet.until()) ? quiet.until() : oneShort;
        }
        if (position == since) {
            return record;
        }
        // Debezium would search the stream for the last message of an ordinary offset, and none ends at a keepalive.
        Map<String, Object> moved = new HashMap<>(
                SourceOffset.isBetweenTransactions(offset)
                        ? SourceOffset.startingAt(offset, position, OffsetKey.COMMIT_TIME.number(offset))
                        : offset);
        // The rows of the next transaction need it too, or their offsets would be before the slot.
        OffsetKey.COMMIT.put(moved, position);
        OffsetKey.QUIET_SINCE.put(moved, since);
        OffsetKey.QUIET_AFTER_MESSAGE.put(moved, afterMessage);
        OffsetKey.SLOT_RESTART.put(moved, slotRestart);
        OffsetKey.QUIET_POSITIONS.put(moved, positionsLabel);
        return SourceOffset.replaced(record, moved);
    }

    private void list(QuietPositions latest) {
        positions = latest;
        positionsLabel = latest.text();
    }

    private void moveTo(long lsn, boolean endsMessage) {
        if (lsn > position) {
            since = lsn;
            position = lsn;
            afterMessage = endsMessage;
            positions = QuietPositions.NONE;
        }
    }
}
