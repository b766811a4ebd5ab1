package io.outboxcdc.router;

import org.apache.kafka.connect.source.SourceRecord;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes into an offset how many rows were read at its LSN, where Debezium does not: before 3.7. Without that number nobody can tell
 * whether a row was delivered. For one stream, from its start; not thread-safe.
 */
final class RowCounter {

    private long lsn;
    private long rows;

    List<SourceRecord> counted(List<SourceRecord> records) {
        List<SourceRecord> counted = new ArrayList<>(records.size());
        for (SourceRecord record : records) {
            Map<String, ?> offset = record.sourceOffset();
            boolean lacksCount =
                    offset != null && !offset.containsKey(SourceOffset.ROWS) && SourceOffset.isOfRow(offset);
            counted.add(lacksCount ? count(record, new HashMap<>(offset)) : record);
        }
        return counted;
    }

    private SourceRecord count(SourceRecord record, Map<String, Object> offset) {
        long position = SourceOffset.number(offset, SourceOffset.LSN);
        if (position != lsn) {
            lsn = position;
            rows = 0;
        }
        // A heartbeat has the offset of the row before it.
        if (Envelope.isChange(record.valueSchema())) {
            rows++;
        }
        offset.put(SourceOffset.ROWS, rows);
        return SourceOffset.replaced(record, offset);
    }
}
