package io.outboxcdc.operations.audit;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.ReplayCount;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.HeaderText;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Finds records that have an audited row's id but do not prove its delivery: a record from before the row's replay, the record of
 * another row with that id, or an earlier dead letter. A recovery applies the same rules, so it replays the rows that are then
 * missing. Any other earlier record counts as delivery, since an UPDATE also gives a row a new transaction id, and consumers
 * treat equal ids as one event.
 */
final class SupersededRecords {

    /** {@code created} is whether the row's time shows an insertion in this window. */
    private record Row(int replays, boolean created, boolean sharesId) {}

    private static final int FILTER_BITS = 1 << 20;

    private final Connection connection;
    private final EventTopics topics;
    private final Map<MappedTable, String> queries = new HashMap<>();

    /** Hashes of the replayed and shared ids, so that other records need no lookup. */
    private final BitSet suspects = new BitSet();

    private long uncertain;

    /** Only an {@code exhaustive} search reads the records of earlier rows. */
    SupersededRecords(Connection connection, AuditScope scope, EventTopics topics, Window window, boolean exhaustive)
            throws SQLException {
        this.connection = connection;
        this.topics = topics;
        for (MappedTable table : scope.tables()) {
            String replays = WindowReplays.of(connection, table, window);
            if (!exhaustive && replays.equals(WindowReplays.NONE)) {
                continue;
            }
            String created = "false";
            String sharesId = "false";
            if (exhaustive && scope.hasServerTimes()) {
                String time = table.time().orElseThrow();
                created = time + " BETWEEN " + Sql.timestamp(window.start().time()) + " AND now()";
                // Without an index, the lookup would scan the table for each row.
                if (hasIdIndex(table)) {
                    sharesId = "%1$s AND EXISTS (SELECT FROM %2$s WHERE %3$s = audited.%3$s AND %4$s < audited.%4$s)"
                            .formatted(created, table.id().sql(), table.sql(ColumnRole.ID), time);
                }
            }
            String query = "SELECT %s, %s, %s, %s FROM %s AS audited WHERE %s AND "
                    .formatted(
                            table.idText(),
                            replays,
                            created,
                            sharesId,
                            table.id().sql(),
                            window.rows(table, 0).selected());
            queries.put(table, query);
            connection.setAutoCommit(false);
            Sql.execute(connection, "SET LOCAL lock_timeout = '5s'; SET LOCAL jit = off");
            Sql.forEach(
                    connection,
                    query + "(" + replays + " > 0 OR " + sharesId + ")",
                    row -> suspects.set(hash(Objects.requireNonNullElse(row.getString(1), ""))));
            connection.setAutoCommit(true);
        }
    }

    /**
     * Returns the batch without its superseded records.
     *
     * @param start the records of rows that were created in the window are at or after this offset
     * @param first the records of all the window's rows, including backdated ones, are at or after this offset
     */
    List<ConsumerRecord<byte[], byte[]>> removeFrom(List<ConsumerRecord<byte[], byte[]>> batch, long start, long first)
            throws SQLException {
        if (queries.isEmpty()) {
            return batch;
        }
        Map<String, Row> rows = rows(batch.stream()
                .filter(record -> topics.isDeadLetter(record) || suspects.get(hash(id(record))))
                .map(SupersededRecords::id)
                .filter(id -> id.indexOf(0) < 0)
                .toList());
        List<ConsumerRecord<byte[], byte[]>> current = new ArrayList<>();
        for (ConsumerRecord<byte[], byte[]> record : batch) {
            Row row = rows.get(id(record));
            if (row == null || !supersedes(row, record, start)) {
                current.add(record);
                uncertain += row != null && topics.isDeadLetter(record) && record.offset() < first ? 1 : 0;
            }
        }
        return current;
    }

    /** The number of earlier dead letters whose row may have been either updated, or reinserted with its old time. */
    long uncertain() {
        return uncertain;
    }

    private boolean supersedes(Row row, ConsumerRecord<?, ?> record, long start) {
        boolean earlier = record.offset() < start;
        return topics.isDeadLetter(record)
                ? earlier && row.created()
                : (earlier && row.sharesId()) || ReplayCount.of(record) < row.replays();
    }

    /** Looks up the rows by id. If several share an id, it takes the least replayed one, whose record must count too. */
    private Map<String, Row> rows(List<String> ids) throws SQLException {
        Map<String, Row> rows = new HashMap<>();
        if (!ids.isEmpty()) {
            for (Map.Entry<MappedTable, String> query : queries.entrySet()) {
                Sql.forEach(
                        connection,
                        query.getValue() + query.getKey().idIn(ids),
                        row -> rows.merge(
                                row.getString(1),
                                new Row(row.getInt(2), row.getBoolean(3), row.getBoolean(4)),
                                (one, other) -> new Row(
                                        Math.min(one.replays(), other.replays()),
                                        one.created() && other.created(),
                                        one.sharesId() && other.sharesId())));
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

    private static String id(ConsumerRecord<?, ?> record) {
        return HeaderText.of(record.headers(), HeaderText.ID).orElse("");
    }

    private static int hash(String id) {
        return Math.floorMod(id.hashCode(), FILTER_BITS);
    }
}
