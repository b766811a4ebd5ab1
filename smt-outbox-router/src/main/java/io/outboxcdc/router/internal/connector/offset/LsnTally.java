package io.outboxcdc.router.internal.connector.offset;

import io.outboxcdc.router.internal.smt.decode.Envelope;
import io.outboxcdc.sql.internal.task.OffsetKey;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Extends an offset with everything that was read at its LSN. A logical message's LSN is its end position, which it shares with
 * the rows written directly after it. If they belong to different subtransactions, PostgreSQL sends them in either order.
 * Debezium's offset identifies only the last one, and before 3.7 does not count the rows. Use one instance per stream, from its
 * start. Not thread-safe.
 */
public final class LsnTally {

    private long lsn;
    private long rows;
    private boolean message;

    public List<SourceRecord> completed(List<SourceRecord> records) {
        List<SourceRecord> completed = new ArrayList<>(records.size());
        for (SourceRecord record : records) {
            completed.add(record.sourceOffset() == null ? record : complete(record, record.sourceOffset()));
        }
        return completed;
    }

    private SourceRecord complete(SourceRecord record, Map<String, ?> offset) {
        long position = OffsetKey.LSN.number(offset);
        if (position != lsn) {
            lsn = position;
            rows = 0;
            message = false;
        }
        if (SourceOffset.isOfMessage(offset)) {
            message = true;
            return rows == 0 ? record : with(record, OffsetKey.ROWS_BEFORE, rows);
        }
        if (!SourceOffset.isOfRow(offset)) {
            return record;
        }
        SourceRecord counted = counted(record, offset);
        return message ? with(counted, OffsetKey.MESSAGE_BEFORE, true) : counted;
    }

    private SourceRecord counted(SourceRecord record, Map<String, ?> offset) {
        if (OffsetKey.ROWS.isIn(offset)) {
            rows = OffsetKey.ROWS.number(offset);
            return record;
        }
        // A heartbeat has the offset of the row before it.
        if (Envelope.isChange(record.valueSchema())) {
            rows++;
        }
        return with(record, OffsetKey.ROWS, rows);
    }

    private static SourceRecord with(SourceRecord record, OffsetKey key, Object value) {
        Map<String, Object> offset = new HashMap<>(record.sourceOffset());
        offset.put(key.key, value);
        return SourceOffset.replaced(record, offset);
    }
}
