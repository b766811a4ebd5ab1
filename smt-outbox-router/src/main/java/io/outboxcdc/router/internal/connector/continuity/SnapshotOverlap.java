package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.offset.SourceOffset;
import io.outboxcdc.router.internal.connector.offset.StoredPosition;
import io.outboxcdc.sql.internal.task.OffsetKey;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * After a snapshot Debezium streams from the snapshot's position. That skips events that only an existing slot still holds:
 * deleted rows and logical messages. The task therefore streams from the slot's position, and this class drops streamed rows that
 * the snapshot has already published. A task restart in between makes them duplicates. Not thread-safe.
 */
final class SnapshotOverlap {

    private final boolean routesSnapshot;
    private final Map<String, SnapshotRows> published = new HashMap<>();
    private long position;
    private boolean finished;

    SnapshotOverlap(Map<String, String> settings) {
        routesSnapshot = settings.entrySet().stream()
                .noneMatch(setting -> setting.getKey().endsWith(".snapshot.events")
                        && "drop"
                                .equalsIgnoreCase(
                                        String.valueOf(setting.getValue()).strip()));
    }

    boolean isFinished() {
        return finished;
    }

    /** Returns the records that precede the stream. */
    List<SourceRecord> snapshotPart(List<SourceRecord> records) {
        List<SourceRecord> part = new ArrayList<>();
        for (SourceRecord record : records) {
            Map<String, ?> offset = record.sourceOffset();
            if (offset != null && SourceOffset.isOfStream(offset)) {
                finished = true;
                break;
            }
            part.add(record);
            if (offset != null && routesSnapshot && isSnapshotRow(record)) {
                position = OffsetKey.LSN.number(offset);
                Struct row = row(record);
                published
                        .computeIfAbsent(record.topic(), topic -> new SnapshotRows(row.schema()))
                        .add(row);
            }
        }
        return part;
    }

    void finish() {
        finished = true;
    }

    List<SourceRecord> unpublished(List<SourceRecord> records) {
        return published.isEmpty()
                ? records
                : records.stream().filter(record -> !wasPublished(record)).toList();
    }

    private boolean wasPublished(SourceRecord record) {
        Map<String, ?> offset = record.sourceOffset();
        if (offset == null) {
            return false;
        }
        if (StoredPosition.of(offset)
                .filter(read -> read.farthest() >= position)
                .isPresent()) {
            published.clear();
        }
        String operation = operation(record);
        // After a delete, the same row is a new insert.
        if (!operation.isEmpty() && !operation.equals("c")) {
            published.remove(record.topic());
        }
        SnapshotRows rows = published.get(record.topic());
        return operation.equals("c") && rows != null && rows.remove(row(record));
    }

    /** Empty unless the record is the change of a row. */
    static boolean isSnapshotRow(SourceRecord record) {
        return operation(record).equals("r");
    }

    private static String operation(SourceRecord record) {
        return record.value() instanceof Struct change && change.schema().field("after") != null
                ? change.getString("op")
                : "";
    }

    private static Struct row(SourceRecord record) {
        return ((Struct) record.value()).getStruct("after");
    }
}
