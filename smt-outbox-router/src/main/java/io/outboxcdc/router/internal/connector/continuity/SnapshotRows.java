package io.outboxcdc.router.internal.connector.continuity;

import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Values;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Recognizes the rows of one table's snapshot in the stream. It keeps a digest per column, because a table need not have a key and
 * a publication can omit columns.
 */
final class SnapshotRows {

    /** The number of rows to remember. Further rows are delivered twice. The slot holds the newest rows, which tend to come last. */
    private static final int MAX_ROWS = 100_000;

    private final Schema schema;
    private final Deque<long[]> rows = new ArrayDeque<>();
    private final Set<Long> comparable = new HashSet<>();

    SnapshotRows(Schema schema) {
        this.schema = schema;
    }

    void add(Struct row) {
        rows.add(row.schema().fields().stream()
                .mapToLong(column -> digest(row, column))
                .toArray());
        if (rows.size() > MAX_ROWS) {
            rows.remove();
        }
    }

    /** Returns whether a streamed row matches a row of the snapshot, and removes that row so that it matches only once. */
    boolean remove(Struct streamed) {
        List<Field> columns = streamed.schema().fields();
        if (columns.stream().anyMatch(column -> schema.field(column.name()) == null)) {
            return false;
        }
        while (!rows.isEmpty()) {
            long[] row = rows.remove();
            comparable.add(columns.stream()
                    .mapToLong(column -> row[schema.field(column.name()).index()])
                    .sum());
        }
        return comparable.remove(
                columns.stream().mapToLong(column -> digest(streamed, column)).sum());
    }

    private static long digest(Struct row, Field column) {
        String text = column.name() + "=" + Values.convertToString(column.schema(), row.get(column));
        UUID digest = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
        return digest.getMostSignificantBits() ^ digest.getLeastSignificantBits();
    }
}
