package io.outboxcdc.relay.database;

import io.outboxcdc.relay.change.ColumnType;
import io.outboxcdc.relay.change.OutboxColumn;
import io.outboxcdc.sql.TableName;

import java.util.List;
import java.util.StringJoiner;

/**
 * The query for a batch. After the relay's own columns it returns three results for each routed column: the value unless it is too
 * large to fetch, its size in bytes if it is, and a NULL of the column's current type.
 *
 * <p>The stored size of a compressed value says little, and measuring JSON means converting it to text. So the query converts one row
 * at a time, returns that text, and stops at the byte limit. A window function would convert the rows after the limit too.
 */
public final class BatchQuery {

    /** The index of the first routed column's value. */
    static final int FIRST_COLUMN = 7;

    static final int RESULTS_PER_COLUMN = 3;

    /**
     * The aggregate type and id are truncated to bound memory. Aggregates that share this much of their key wait for each other
     * after a failure.
     */
    static final String TYPE = "left(aggregate_type::text, 2000)";

    static final String ID = "left(aggregate_id::text, 2000)";

    /**
     * Parameters: the blocked types and ids. The subqueries hide their number from the planner, which would otherwise stop hashing
     * them above {@code work_mem}, and compare each row with all of them.
     */
    public static final String NOT_BLOCKED =
            "(coalesce(%s, ''), coalesce(%s, '')) NOT IN (SELECT * FROM unnest((SELECT ?::text[]), (SELECT ?::text[])))"
                    .formatted(TYPE, ID);

    /** Parameter: the blocked types, hidden from the planner as in {@link #NOT_BLOCKED}. */
    static final String TYPE_NOT_BLOCKED =
            "coalesce(%s, '') NOT IN (SELECT unnest((SELECT ?::text[])))".formatted(TYPE);

    /** OFFSET 0 keeps the planner from converting a value once for each use. */
    private static final String ROW = """
            SELECT seq, event, of_type, of_id, attempts, created_at, %s, %s AS bytes FROM (
                SELECT seq, id::text AS event, %s AS of_type, %s AS of_id, attempts, created_at, %s
                FROM %s WHERE ctid = wanted.place OFFSET 0) AS converted""";

    private static final String BATCH = """
            WITH RECURSIVE candidates AS MATERIALIZED (SELECT ARRAY(%1$s) AS places), batch AS (
                SELECT next.*, 1 AS nth, next.bytes AS total
                FROM (SELECT (SELECT places FROM candidates)[1] AS place) AS wanted, LATERAL (%2$s) AS next
                UNION ALL
                SELECT next.*, wanted.nth + 1, wanted.total + next.bytes
                FROM (SELECT (SELECT places FROM candidates)[nth + 1] AS place, nth, total FROM batch WHERE total < ?) AS wanted,
                    LATERAL (%2$s) AS next)
            SELECT * FROM batch ORDER BY nth""";

    private BatchQuery() {}

    /** Parameters: those of {@code candidates}, which selects each row's ctid in publishing order, then the byte limit. */
    static String sql(TableName table, List<OutboxColumn> columns, String candidates, long fetchLimit) {
        StringJoiner values = new StringJoiner(", ");
        StringJoiner results = new StringJoiner(", ");
        StringJoiner bytes = new StringJoiner(" + ");
        for (int i = 0; i < columns.size(); i++) {
            String name = TableName.quote(columns.get(i).name());
            ColumnType type = columns.get(i).type();
            String size = "octet_length(c" + i + (type == ColumnType.BYTES ? ")" : "::text)");
            values.add("%1$s%2$s AS c%3$s, CASE WHEN false THEN %1$s END AS type%3$s"
                    .formatted(name, type == ColumnType.JSON ? "::text" : "", i));
            results.add(
                    "CASE WHEN %1$s <= %2$s THEN c%3$s END AS c%3$s, CASE WHEN %1$s > %2$s THEN %1$s END AS size%3$s, type%3$s"
                            .formatted(size, fetchLimit, i));
            bytes.add("coalesce(" + size + ", 0)::bigint");
        }
        return BATCH.formatted(candidates, ROW.formatted(results, bytes, TYPE, ID, values, table.sql()));
    }
}
