package io.outboxcdc.delivery.table;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A user's row filter on the pipeline's publication. PostgreSQL allows only immutable built-in functions in it, so it is safe to
 * evaluate.
 *
 * @param text the condition as the server prints it
 * @param columns the columns that it reads
 */
public record RowFilter(String text, List<String> columns) {
    private static final int SINCE_VERSION = 15;

    /** A published schema overrides the filters of its tables. */
    private static final String READ = """
            SELECT pg_get_expr(prqual, prrelid) AS condition,
                ARRAY(SELECT attname::text FROM pg_attribute
                    WHERE attrelid = prrelid AND strpos(prqual::text, ':varattno ' || attnum || ' ') > 0) AS columns
            FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid JOIN pg_class c ON c.oid = prrelid
            WHERE pubname = ? AND prrelid = ?::oid AND prqual IS NOT NULL
                AND NOT EXISTS (SELECT FROM pg_publication_namespace WHERE pnpubid = p.oid AND pnnspid = relnamespace)""";

    private static final Pattern QUOTED_OR_QUESTION_MARK = Pattern.compile("'[^']*'|\"[^\"]*\"|(\\?)");

    /** Empty for a shard's filter, and for one that does not tell which rows were published. */
    static Optional<RowFilter> read(Connection connection, String publication, long relid, MappedTable table)
            throws SQLException {
        if (connection.getMetaData().getDatabaseMajorVersion() < SINCE_VERSION) {
            return Optional.empty();
        }
        Optional<RowFilter> found = Sql.first(
                        connection,
                        READ,
                        row -> new RowFilter(row.getString("condition"), Sql.array(row, "columns")),
                        publication,
                        relid)
                .filter(filter -> !filter.columns.isEmpty() && !filter.testsLaterMark(table));
        return found.isPresent()
                        && new ShardReader(connection).publications(publication).isEmpty()
                ? found
                : Optional.empty();
    }

    /** The condition for JDBC, which would take the JSON operator {@code ?} for a parameter. */
    public String includes() {
        return "((" + QUOTED_OR_QUESTION_MARK.matcher(text).replaceAll("$0$1") + ") IS TRUE)";
    }

    public String excludes() {
        return "NOT " + includes();
    }

    /** A filter such as {@code published_at IS NULL} passes every insert, and rejects a row only after an update. */
    private boolean testsLaterMark(MappedTable table) {
        return table.columns().values().stream()
                .anyMatch(column ->
                        column.category() == 'D' && text.replace("\"", "").equals("(" + column.name() + " IS NULL)"));
    }
}
