package io.outboxcdc.relay.database;

import io.outboxcdc.relay.change.ColumnType;
import io.outboxcdc.relay.change.OutboxColumn;
import io.outboxcdc.sql.TableName;

import java.util.List;
import java.util.StringJoiner;

/**
 * Builds the SQL that reads the relay's next batch of outbox rows. Stateless, so any thread may call it. After the relay's six own
 * columns, a row has three results for each routed column: the value unless it is too large to fetch, its size in bytes if it is, and
 * a NULL of the column's current type, by which the caller detects a changed type.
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

    /**
     * Collects the candidates' ctids ({@code %1$s}) in an array, and reads the row ({@code %2$s}) at one {@code wanted.place} after
     * another. It ends when a place has no row, as past the array's end, or after the row with which the total reaches the byte limit.
     */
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

    /**
     * The statement's parameters are those of {@code candidates}, a query that selects each row's ctid in publishing order, then the
     * byte limit of the whole batch. {@code fetchLimit} is another limit: a single value with more bytes is not fetched.
     */
    static String sql(TableName table, List<OutboxColumn> columns, String candidates, long fetchLimit) {
        StringJoiner converted = new StringJoiner(", ");
        StringJoiner results = new StringJoiner(", ");
        StringJoiner rowBytes = new StringJoiner(" + ");
        for (int i = 0; i < columns.size(); i++) {
            String column = TableName.quote(columns.get(i).name());
            ColumnType type = columns.get(i).type();
            String value = "c" + i;
            String size = "octet_length(" + value + (type == ColumnType.BYTES ? "" : "::text") + ")";
            String typedNull = "CASE WHEN false THEN " + column + " END";
            converted.add(column + (type == ColumnType.JSON ? "::text" : "") + " AS " + value);
            converted.add(typedNull + " AS type" + i);
            results.add("CASE WHEN " + size + " <= " + fetchLimit + " THEN " + value + " END AS " + value);
            results.add("CASE WHEN " + size + " > " + fetchLimit + " THEN " + size + " END AS size" + i);
            results.add("type" + i);
            rowBytes.add("coalesce(" + size + ", 0)::bigint");
        }
        // OFFSET 0 keeps the planner from converting a value once for each use.
        String convertedRow = "SELECT seq, id::text AS event, " + TYPE + " AS of_type, " + ID + " AS of_id, attempts, "
                + "created_at, " + converted + " FROM " + table.sql() + " WHERE ctid = wanted.place OFFSET 0";
        String resultRow = "SELECT seq, event, of_type, of_id, attempts, created_at, " + results + ", " + rowBytes
                + " AS bytes FROM (" + convertedRow + ") AS converted";
        return BATCH.formatted(candidates, resultRow);
    }
}
