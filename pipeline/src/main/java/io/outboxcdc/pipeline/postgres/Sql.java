package io.outboxcdc.pipeline.postgres;

import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The tools' additions to {@link Jdbc}: streamed and single-value queries, and quoting for statements that take no parameters. */
public final class Sql {
    /** Consumes the current row. */
    public interface RowHandler {
        void accept(ResultSet row) throws SQLException;
    }

    private Sql() {}

    /** A column of type {@code text[]} that is never NULL. */
    public static List<String> array(ResultSet row, String column) throws SQLException {
        return List.of((String[]) row.getArray(column).getArray());
    }

    /** The bundled copy of a file in {@code sql/}. */
    public static String script(String name) {
        try (InputStream file = TableName.class.getResourceAsStream("scripts/" + name)) {
            return new String(Objects.requireNonNull(file, name).readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Quotes text as an SQL literal that is valid with either setting of {@code standard_conforming_strings}. */
    public static String literal(String text) {
        return "E'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }

    /** The right-hand side of a comparison with a list, which may be empty. */
    public static String isAnyOf(List<String> values, String type) {
        return values.stream()
                .map(Sql::literal)
                .collect(Collectors.joining(", ", " = ANY (ARRAY[", "]::" + type + "[])"));
    }

    public static String timestamp(Instant time) {
        return "timestamptz '" + time + "'";
    }

    /** Runs a statement and returns the number of rows that it changed. */
    public static long execute(Connection connection, String sql, @Nullable Object... values) throws SQLException {
        return Jdbc.execute(connection, sql, values);
    }

    /** The first column of each row, without NULLs. */
    public static List<String> texts(Connection connection, String sql, @Nullable Object... values)
            throws SQLException {
        return list(connection, sql, row -> Optional.ofNullable(row.getString(1)), values).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /** The value of a query that always returns one. */
    public static String text(Connection connection, String sql, @Nullable Object... values) throws SQLException {
        return texts(connection, sql, values).get(0);
    }

    public static long number(Connection connection, String sql, @Nullable Object... values) throws SQLException {
        return Long.parseLong(text(connection, sql, values));
    }

    public static boolean isTrue(Connection connection, String sql, @Nullable Object... values) throws SQLException {
        return texts(connection, "SELECT (" + sql + ")::text", values).contains("true");
    }

    public static boolean hasRows(Connection connection, String sql, @Nullable Object... values) throws SQLException {
        return first(connection, sql, row -> true, values).isPresent();
    }

    public static boolean tracksCommitTimes(Connection connection) throws SQLException {
        return isTrue(connection, "SELECT current_setting('track_commit_timestamp')::boolean");
    }

    /** The result of a query for names and counts. */
    public static Map<String, Long> counts(Connection connection, String sql) throws SQLException {
        Map<String, Long> counts = new TreeMap<>();
        forEach(connection, sql, row -> counts.put(row.getString(1), row.getLong(2)));
        return counts;
    }

    public static <T> Optional<T> first(
            Connection connection, String sql, RowMapper<T> mapper, @Nullable Object... values) throws SQLException {
        return list(connection, sql, mapper, values).stream().findFirst();
    }

    public static <T> List<T> list(Connection connection, String sql, RowMapper<T> mapper, @Nullable Object... values)
            throws SQLException {
        List<T> rows = new ArrayList<>();
        forEach(connection, sql, row -> rows.add(mapper.map(row)), values);
        return rows;
    }

    /** Like {@link #forEach}, but streams the rows in auto-commit mode too. */
    public static void stream(Connection connection, String sql, RowHandler handler) throws SQLException {
        SqlTransactions.join(connection, () -> forEach(connection, sql, handler));
    }

    /** Inside a transaction the rows are streamed; in auto-commit mode the driver holds them all. */
    public static void forEach(Connection connection, String sql, RowHandler handler, @Nullable Object... values)
            throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(sql)) {
            Jdbc.bind(query, values);
            if (query.getFetchSize() == 0) {
                query.setFetchSize(5_000);
            }
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    handler.accept(row);
                }
            }
        }
    }
}
