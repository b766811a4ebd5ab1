package io.outboxcdc.relay.database;

import io.outboxcdc.relay.change.ColumnType;
import io.outboxcdc.relay.change.OutboxColumn;
import io.outboxcdc.sql.TableName;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Builds the SQL that reads the relay's next batch of outbox rows. Stateless, so any thread may call it. After the relay's six own
 * columns, a row has three results for each routed column: the value unless it is too large to fetch, its size in bytes if it is, and
 * a NULL of the column's current type, by which the caller detects a changed type.
 *
 * <p>The stored size of a compressed value says little, and measuring JSON means converting it to text. So the query converts one row
 * at a time, returns that text, and stops at the byte limit. A window function would convert the rows after the limit too.
 */
final class BatchQuery {

    /** The index of the first routed column's value. */
    static final int FIRST_COLUMN = 7;

    static final int RESULTS_PER_COLUMN = 3;

    /**
     * The aggregate type and id are truncated to bound memory. Aggregates that share this much of their key wait for each other
     * after a failure.
     */
    static final String TYPE = "left(aggregate_type::text, 2000)";

    static final String ID = "left(aggregate_id::text, 2000)";

    private BatchQuery() {}

    /**
     * The statement's parameters are those of {@code candidates}, a query that selects each row's ctid in publishing order, then the
     * byte limit of the whole batch. {@code fetchLimit} is another limit: a single value with more bytes is not fetched.
     */
    static String sql(TableName table, List<OutboxColumn> routed, String candidates, long fetchLimit) {
        List<Column> columns = IntStream.range(0, routed.size())
                .mapToObj(i -> new Column(
                        TableName.quote(routed.get(i).name()), routed.get(i).type(), i))
                .toList();
        // 1. Reads and converts the row whose ctid is wanted.place, which step 3 supplies. OFFSET 0 keeps the planner
        // from converting a value once for each use.
        String converted = "SELECT seq, id::text AS event, " + TYPE + " AS of_type, "
                + ID + " AS of_id, attempts, created_at, " + join(columns, Column::converted, ", ")
                + " FROM " + table.sql() + " WHERE ctid = wanted.place OFFSET 0";
        // 2. Measures that row: omits the values that are too large, and adds the size of all values as "bytes".
        String measured = "SELECT seq, event, of_type, of_id, attempts, created_at, "
                + join(columns, column -> column.results(fetchLimit), ", ") + ", "
                + join(columns, Column::bytes, " + ") + " AS bytes FROM (" + converted + ") AS converted";
        // 3. Collects the candidates' ctids in an array, and measures the row at one place after another. It ends when
        // a place has no row, as past the array's end, or after the row with which the total reaches the byte limit.
        return """
                WITH RECURSIVE candidates AS MATERIALIZED (SELECT ARRAY(%s) AS places), batch AS (
                    SELECT next.*, 1 AS nth, next.bytes AS total
                    FROM (SELECT (SELECT places FROM candidates)[1] AS place) AS wanted, LATERAL (%s) AS next
                    UNION ALL
                    SELECT next.*, wanted.nth + 1, wanted.total + next.bytes
                    FROM (SELECT (SELECT places FROM candidates)[nth + 1] AS place, nth, total FROM batch WHERE total < ?) AS wanted,
                        LATERAL (%s) AS next)
                SELECT * FROM batch ORDER BY nth""".formatted(candidates, measured, measured);
    }

    private static String join(List<Column> columns, Function<Column, String> sql, String separator) {
        return columns.stream().map(sql).collect(Collectors.joining(separator));
    }

    /** The expressions for one routed column. Step 1 names its value {@code c0}, {@code c1} and so on, by its index. */
    private record Column(String quotedName, ColumnType type, int index) {

        /** For step 1: the value, and a NULL of the column's type. */
        String converted() {
            String value = type == ColumnType.JSON ? quotedName + "::text" : quotedName;
            return value + " AS c" + index + ", CASE WHEN false THEN " + quotedName + " END AS type" + index;
        }

        /** For step 2: the column's three results. */
        String results(long fetchLimit) {
            String value = "CASE WHEN " + size() + " <= " + fetchLimit + " THEN c" + index + " END AS c" + index;
            String excess = "CASE WHEN " + size() + " > " + fetchLimit + " THEN " + size() + " END AS size" + index;
            return value + ", " + excess + ", type" + index;
        }

        /** For step 2: the column's share of the row's size. */
        String bytes() {
            return "coalesce(" + size() + ", 0)::bigint";
        }

        private String size() {
            return "octet_length(c" + index + (type == ColumnType.BYTES ? ")" : "::text)");
        }
    }
}
