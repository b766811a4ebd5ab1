package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.checkpoint.LogPositions;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.delivery.topic.IdFilter;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Finds records from before a window that have a row's id but do not prove its delivery: the record of another row with that id,
 * or an earlier dead letter. Any other earlier record counts as delivery, since an UPDATE also gives a row a new transaction id,
 * and consumers treat equal ids as one event.
 */
final class EarlierRecords {

    /** {@code created} is whether the row's time shows an insertion in this window. */
    private record Row(boolean created, boolean sharesId) {}

    private final Connection connection;
    private final EventTopics topics;
    /** The records of rows that were created in the window follow these positions. */
    private final LogPositions start;
    /** The records of all the window's rows, including backdated ones, follow these positions. */
    private final LogPositions first;

    private final Map<MappedTable, String> queries = new HashMap<>();
    /** The shared ids, so that other records need no lookup. */
    private final IdFilter suspects = new IdFilter(1 << 20);

    private final Set<String> untraceable = new HashSet<>();

    /** Only an {@code exhaustive} search reads the records of earlier rows. */
    EarlierRecords(AuditStore store, AuditScope scope, EventTopics topics, Window window, boolean exhaustive)
            throws SQLException {
        this.connection = store.connection();
        this.topics = topics;
        this.start = exhaustive ? store.starts(window.previous()) : LogPositions.NONE;
        this.first = exhaustive ? store.starts(window.beforeAllRows()) : LogPositions.NONE;
        for (MappedTable table : exhaustive ? scope.tables() : List.<MappedTable>of()) {
            String created = "false";
            String sharesId = "false";
            if (scope.hasServerTimes()) {
                String time = table.time().orElseThrow();
                created = time + " BETWEEN " + Sql.timestamp(window.previous().time()) + " AND now()";
                // Without an index, the lookup would scan the table for each row.
                if (hasIdIndex(table)) {
                    sharesId = "%1$s AND EXISTS (SELECT FROM %2$s WHERE %3$s = audited.%3$s AND %4$s < audited.%4$s)"
                            .formatted(created, table.id().sql(), table.sql(ColumnRole.ID), time);
                }
            }
            String query = "SELECT %s, %s, %s FROM %s AS audited WHERE %s AND "
                    .formatted(table.idText(), created, sharesId, table.id().sql(), window.rows(table));
            queries.put(table, query);
            String shared = query + sharesId;
            store.scan(() -> {
                Sql.forEach(connection, shared, row -> suspects.add(Objects.requireNonNullElse(row.getString(1), "")));
                return suspects;
            });
        }
    }

    /** Returns a partition's batch without those records. */
    List<ConsumerRecord<byte[], byte[]>> removeFrom(Range partition, List<ConsumerRecord<byte[], byte[]>> batch)
            throws SQLException {
        if (queries.isEmpty()) {
            return batch;
        }
        Map<String, Row> rows = rows(batch.stream()
                .filter(record -> topics.isDeadLetter(record) || suspects.mayContain(HeaderText.id(record)))
                .map(HeaderText::id)
                .filter(id -> id.indexOf(0) < 0)
                .toList());
        List<ConsumerRecord<byte[], byte[]>> current = new ArrayList<>();
        for (ConsumerRecord<byte[], byte[]> record : batch) {
            Row row = rows.get(HeaderText.id(record));
            boolean letter = topics.isDeadLetter(record);
            boolean earlier = row != null && record.offset() < start.afterLastRecord(partition);
            if (row != null && earlier && (letter ? row.created() : row.sharesId())) {
                continue;
            }
            current.add(record);
            if (letter && earlier && record.offset() < first.afterLastRecord(partition)) {
                untraceable.add(HeaderText.id(record));
            } else if (letter) {
                untraceable.remove(HeaderText.id(record));
            }
        }
        return current;
    }

    /** The ids with only earlier dead letters, whose rows may have been either updated, or reinserted with their old time. */
    Set<String> untraceable() {
        return untraceable;
    }

    private Map<String, Row> rows(List<String> ids) throws SQLException {
        Map<String, Row> rows = new HashMap<>();
        if (!ids.isEmpty()) {
            for (Map.Entry<MappedTable, String> query : queries.entrySet()) {
                Sql.forEach(
                        connection,
                        query.getValue() + query.getKey().idIn(ids),
                        row -> rows.merge(
                                row.getString(1),
                                new Row(row.getBoolean(2), row.getBoolean(3)),
                                (one, other) ->
                                        new Row(one.created() && other.created(), one.sharesId() && other.sharesId())));
            }
        }
        return rows;
    }

    private boolean hasIdIndex(MappedTable table) throws SQLException {
        return Sql.isTrue(
                connection,
                "EXISTS (SELECT FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[0]"
                        + " WHERE indrelid = ?::regclass AND attname = ? AND indisvalid AND indpred IS NULL)",
                table.id().sql(),
                table.column(ColumnRole.ID).name());
    }
}
