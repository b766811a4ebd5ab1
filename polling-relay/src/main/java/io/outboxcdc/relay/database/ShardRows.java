package io.outboxcdc.relay.database;

import io.outboxcdc.relay.change.ColumnType;
import io.outboxcdc.relay.change.OutboxColumn;
import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.BatchNote;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc;
import io.outboxcdc.sql.internal.task.store.Home;
import org.jspecify.annotations.Nullable;

import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SHARD;

/**
 * Reads and marks the events of one shard. It keeps no position, but reads the unpublished rows with the lowest
 * {@code seq}, so it also finds those of a transaction that commits late. Not thread-safe.
 */
public final class ShardRows {

    /** Precedes the {@code seq} of every event. */
    public static final long START = Long.MIN_VALUE;

    /**
     * Parameters: the blocked types and ids. The subqueries hide their number from the planner, which would otherwise stop hashing
     * them above {@code work_mem}, and compare each row with all of them.
     */
    public static final String NOT_BLOCKED =
            "(coalesce(%s, ''), coalesce(%s, '')) NOT IN (SELECT * FROM unnest((SELECT ?::text[]), (SELECT ?::text[])))"
                    .formatted(BatchQuery.TYPE, BatchQuery.ID);

    /** Parameter: the blocked types, hidden from the planner as in {@link #NOT_BLOCKED}. */
    private static final String TYPE_NOT_BLOCKED =
            "coalesce(%s, '') NOT IN (SELECT unnest((SELECT ?::text[])))".formatted(BatchQuery.TYPE);

    /** Bounds the time that a takeover spends on a large backlog. */
    private static final int MAX_SEARCHED_ROWS = 100_000;

    private final Connection connection;
    private final TableName table;
    private final int shard;
    private final List<OutboxColumn> columns;
    private final String ofShard;

    /** The connection must be in auto-commit mode. */
    public ShardRows(Connection connection, int shard, OutboxLayout layout) {
        this.connection = connection;
        this.table = layout.table();
        this.shard = shard;
        this.columns = layout.columns();
        // The shard count must be a literal to match the index expression.
        this.ofShard = Home.own(table).sql("shard_of") + "(aggregate_id, " + layout.shards()
                + ") = ? AND published_at IS NULL";
    }

    /**
     * Reads the next unpublished events, in order.
     *
     * @param after only events with a higher {@code seq} are read
     * @param blocked aggregates whose events are omitted
     * @param blockedTypes aggregate types whose events are omitted
     * @param mostBytes the limit on their uncompressed size; at least one event is read
     * @param fetchLimit values with more bytes stay on the server; see {@link EventRow#unfetched}
     */
    public List<EventRow> read(
            long after,
            Set<AggregateKey> blocked,
            Set<String> blockedTypes,
            int mostRows,
            long mostBytes,
            long fetchLimit)
            throws SQLException {
        boolean all = blocked.isEmpty() && blockedTypes.isEmpty();
        String candidates = "SELECT ctid FROM %s WHERE %s AND %s ORDER BY seq LIMIT ?"
                .formatted(
                        table.sql(),
                        after == START ? ofShard : ofShard + " AND seq > " + after,
                        all ? "true" : TYPE_NOT_BLOCKED + " AND " + NOT_BLOCKED);
        return all
                ? query(candidates, fetchLimit, shard, mostRows, mostBytes)
                : query(
                        candidates,
                        fetchLimit,
                        shard,
                        blockedTypes.toArray(String[]::new),
                        AggregateKey.parts(blocked, AggregateKey::type),
                        AggregateKey.parts(blocked, AggregateKey::id),
                        mostRows,
                        mostBytes);
    }

    /** Reads these events in the given order, until it reaches the limits described at {@link #read}. */
    public List<EventRow> readByIds(List<String> ids, long mostBytes, long fetchLimit) throws SQLException {
        String candidates = """
                SELECT (SELECT ctid FROM %s WHERE id = given.id)
                FROM unnest(?::uuid[]) WITH ORDINALITY AS given (id, nth) ORDER BY nth""".formatted(table.sql());
        return query(candidates, fetchLimit, ids.toArray(String[]::new), mostBytes);
    }

    /** Like {@link #readByIds}, for unpublished events. */
    public List<EventRow> readBySeqs(List<Long> seqs, long mostBytes, long fetchLimit) throws SQLException {
        String candidates = """
                SELECT place FROM unnest(?::bigint[]) WITH ORDINALITY AS given (number, nth),
                    LATERAL (SELECT ctid AS place FROM %s WHERE %s AND seq = given.number OFFSET 0) AS found
                ORDER BY nth""".formatted(table.sql(), ofShard);
        return query(candidates, fetchLimit, numbers(seqs), shard, mostBytes);
    }

    /** The seq of the first unpublished event of each of these aggregates that has one up to {@code maxSeq}. */
    public Map<AggregateKey, Long> firstOf(Set<AggregateKey> aggregates, long maxSeq) throws SQLException {
        // IS FALSE keeps the planner from turning the lookup into a join, for which it has no estimates.
        return firstSeqs(
                "%s WHERE %s AND seq <= ? AND (%s) IS FALSE".formatted(table.sql(), ofShard, NOT_BLOCKED),
                shard,
                maxSeq,
                AggregateKey.parts(aggregates, AggregateKey::type),
                AggregateKey.parts(aggregates, AggregateKey::id));
    }

    /** For each aggregate near the start of the backlog, the seq of its first event with a failed attempt. */
    public Map<AggregateKey, Long> failed() throws SQLException {
        String oldest = """
                (SELECT aggregate_type, aggregate_id, seq, attempts FROM %s WHERE %s ORDER BY seq LIMIT ?) AS oldest
                WHERE attempts > 0""".formatted(table.sql(), ofShard);
        return firstSeqs(oldest, shard, MAX_SEARCHED_ROWS);
    }

    private Map<AggregateKey, Long> firstSeqs(String from, Object... parameters) throws SQLException {
        String query = "SELECT %s, %s, min(seq) FROM %s GROUP BY 1, 2".formatted(BatchQuery.TYPE, BatchQuery.ID, from);
        return Jdbc.list(
                        connection,
                        query,
                        row -> Map.entry(new AggregateKey(row.getString(1), row.getString(2)), row.getLong(3)),
                        parameters)
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private List<EventRow> query(String candidates, long fetchLimit, Object... parameters) throws SQLException {
        try (PreparedStatement read =
                connection.prepareStatement(BatchQuery.sql(table, columns, candidates, fetchLimit))) {
            Jdbc.bind(read, parameters);
            List<EventRow> events = new ArrayList<>();
            try (ResultSet row = read.executeQuery()) {
                requireSameTypes(row.getMetaData());
                while (row.next()) {
                    events.add(event(row));
                }
            }
            return events;
        }
    }

    /**
     * Marks a batch's events as published and stores its number, atomically in one statement.
     *
     * @return the number of marked rows; 0 unless the batch directly follows the shard's last one
     */
    public int mark(BatchNote note) throws SQLException {
        String mark = """
                WITH next AS (
                    UPDATE %s SET batch = ? WHERE shard = ? AND batch = ? RETURNING shard)
                UPDATE %s SET published_at = clock_timestamp()
                WHERE %s AND seq = ANY (?) AND EXISTS (SELECT FROM next)""".formatted(Home.own(table).sql(SHARD), table.sql(), ofShard);
        return (int)
                Jdbc.execute(connection, mark, note.number(), shard, note.number() - 1, shard, numbers(note.seqs()));
    }

    /** The ids of those events of a batch that are not marked, in the order of their seqs. */
    public List<String> unmarked(BatchNote note) throws SQLException {
        String query =
                "SELECT id::text FROM %s WHERE %s AND seq = ANY (?) ORDER BY seq".formatted(table.sql(), ofShard);
        return Jdbc.list(connection, query, row -> row.getString(1), shard, numbers(note.seqs()));
    }

    /** Counts a failed publish attempt for each of these rows. */
    public void countAttempt(List<Long> seqs) throws SQLException {
        String count =
                "UPDATE %s SET attempts = attempts + 1 WHERE %s AND seq = ANY (?)".formatted(table.sql(), ofShard);
        Jdbc.execute(connection, count, shard, numbers(seqs));
    }

    /** When the first unpublished event was written; empty when all are published. */
    public Optional<Instant> oldest() throws SQLException {
        String query = "SELECT created_at FROM %s WHERE %s ORDER BY seq LIMIT 1".formatted(table.sql(), ofShard);
        return Jdbc.first(
                connection, query, row -> row.getObject(1, OffsetDateTime.class).toInstant(), shard);
    }

    /** The highest {@code seq} of the unpublished events; {@link #START} when all are published. */
    long newest() throws SQLException {
        String query = "SELECT seq FROM %s WHERE %s ORDER BY seq DESC LIMIT 1".formatted(table.sql(), ofShard);
        return Jdbc.first(connection, query, row -> row.getLong(1), shard).orElse(START);
    }

    /**
     * Fails if a column's type has changed. The driver would silently convert it, such as bytea to text, and the relay
     * would publish the converted value.
     */
    private void requireSameTypes(ResultSetMetaData found) throws SQLException {
        for (int i = 0; i < columns.size(); i++) {
            OutboxColumn column = columns.get(i);
            String type = found.getColumnTypeName(BatchQuery.FIRST_COLUMN + BatchQuery.RESULTS_PER_COLUMN * i + 2);
            if (!ColumnType.named(type).equals(Optional.of(column.type()))) {
                throw new SQLException("Column " + column.name() + " of " + table + " changed its type to " + type);
            }
        }
    }

    private EventRow event(ResultSet row) throws SQLException {
        List<@Nullable Object> values = new ArrayList<>(columns.size());
        Map<String, Long> unfetched = new HashMap<>();
        int column = BatchQuery.FIRST_COLUMN;
        for (OutboxColumn each : columns) {
            values.add(each.type().read(row, column));
            long size = row.getLong(column + 1);
            column += BatchQuery.RESULTS_PER_COLUMN;
            if (size > 0) {
                unfetched.put(each.name(), size);
            }
        }
        return new EventRow(
                row.getLong(1),
                row.getString(2),
                new AggregateKey(row.getString(3), row.getString(4)),
                row.getInt(5),
                row.getObject(6, OffsetDateTime.class).toInstant(),
                values,
                unfetched);
    }

    private Array numbers(List<Long> seqs) throws SQLException {
        return connection.createArrayOf("int8", seqs.toArray());
    }
}
