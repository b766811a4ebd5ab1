package io.outboxcdc.relay.database;

import io.outboxcdc.relay.change.ColumnType;
import io.outboxcdc.relay.change.OutboxColumn;
import io.outboxcdc.sql.TableName;

import java.util.List;
import java.util.StringJoiner;

/**
 * The query for a shard's next events. After the relay's own columns it returns two results for each routed column: the value,
 * and the size in bytes if the value is too large to fetch. One of the two is always NULL.
 */
final class BatchQuery {

    /** The index of the first routed column's value. */
    static final int FIRST_COLUMN = 7;

    /** An upper bound of a value's size in memory. The exact size of a compressed value costs as much as reading it. */
    private static final String ESTIMATE = """
            coalesce(pg_column_size(%1$s)::bigint
                * CASE pg_column_compression(%1$s) WHEN 'pglz' THEN 90 WHEN 'lz4' THEN 255 ELSE 1 END, 0)""";

    /** Smaller rows are not measured, which saves converting their JSON to text twice. */
    private static final int MEASURE_FROM_BYTES = 2_000;

    /** Truncated to bound memory. Aggregates that share this much of their key wait for each other after a failure. */
    private static final String TYPE = "left(aggregate_type::text, 2000)";

    private static final String ID = "left(aggregate_id::text, 2000)";

    private BatchQuery() {}

    /** Parameters: those of {@code ofShard}, blocked types and ids if {@code withBlocked}, the row limit, the byte limit. */
    static String sql(
            TableName table, List<OutboxColumn> columns, String ofShard, boolean withBlocked, long fetchLimit) {
        StringJoiner values = new StringJoiner(", ");
        StringJoiner sizes = new StringJoiner(", ");
        StringJoiner results = new StringJoiner(", ");
        StringJoiner estimate = new StringJoiner(" + ");
        for (int i = 0; i < columns.size(); i++) {
            String name = TableName.quote(columns.get(i).name());
            String cast = columns.get(i).type() == ColumnType.BYTES ? "" : "::text";
            values.add(name + " AS c" + i);
            estimate.add(ESTIMATE.formatted(name));
            sizes.add("CASE WHEN bytes < %s THEN 0 ELSE octet_length(c%s%s) END AS size%2$s"
                    .formatted(MEASURE_FROM_BYTES, i, cast));
            results.add("CASE WHEN size%1$s <= %2$s THEN c%1$s END, CASE WHEN size%1$s > %2$s THEN size%1$s END"
                    .formatted(i, fetchLimit));
        }
        String notBlocked = withBlocked
                ? " AND (coalesce(%s, ''), coalesce(%s, '')) NOT IN (SELECT * FROM unnest(?::text[], ?::text[]))"
                        .formatted(TYPE, ID)
                : "";
        // OFFSET 0 keeps the planner from measuring a value once for each use of its size.
        return """
                SELECT seq, event, of_type, of_id, attempts, created_at, %s FROM (
                    SELECT *, %s FROM (
                        SELECT *, sum(bytes) OVER (ORDER BY seq) - bytes AS bytes_before FROM (
                            SELECT seq, id::text AS event, %s AS of_type, %s AS of_id, attempts, created_at, %s AS bytes, %s
                            FROM %s WHERE %s%s ORDER BY seq LIMIT ?) AS next) AS counted
                    WHERE bytes_before < ? OFFSET 0) AS measured
                ORDER BY seq""".formatted(results, sizes, TYPE, ID, estimate, values, table.sql(), ofShard, notBlocked);
    }
}
