package io.outboxcdc.router.internal.continuity;

import io.outboxcdc.router.internal.offset.SourceOffset;
import io.outboxcdc.router.internal.offset.StoredPosition;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Values;
import org.apache.kafka.connect.source.SourceRecord;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * After a snapshot Debezium streams from the snapshot's position. That skips what an existing slot holds and the table does not:
 * deleted rows and messages. The task streams from the slot instead, and this filters the rows that both have. Not thread-safe.
 */
final class SnapshotOverlap {

    /** Further rows are delivered twice, as all are if the task restarts in between. */
    private static final int MAX_ROWS = 100_000;

    private final boolean routesSnapshot;
    private final Set<UUID> published = new LinkedHashSet<>();
    private final Set<String> changedTables = new HashSet<>();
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
            if (offset != null && routesSnapshot && operation(record).equals("r")) {
                position = SourceOffset.number(offset, SourceOffset.LSN);
                published.add(digest(record));
                // The slot holds the newest rows, which tend to come last.
                if (published.size() > MAX_ROWS) {
                    published.remove(published.iterator().next());
                }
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
            changedTables.add(record.topic());
        }
        return operation.equals("c") && !changedTables.contains(record.topic()) && published.remove(digest(record));
    }

    /** Empty unless the record is the change of a row. */
    private static String operation(SourceRecord record) {
        return record.value() instanceof Struct change && change.schema().field("after") != null
                ? change.getString("op")
                : "";
    }

    /** Of the whole row, because an outbox need not have a key. */
    private static UUID digest(SourceRecord record) {
        Struct row = ((Struct) record.value()).getStruct("after");
        return UUID.nameUUIDFromBytes(
                (record.topic() + Values.convertToString(row.schema(), row)).getBytes(StandardCharsets.UTF_8));
    }
}
