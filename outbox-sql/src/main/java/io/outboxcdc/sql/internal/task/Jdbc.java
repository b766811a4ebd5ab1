package io.outboxcdc.sql.internal.task;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Runs prepared statements for the plugin, the relay and the tools. The caller owns the connection and its transaction. */
public final class Jdbc {

    /** Maps the current row. */
    @FunctionalInterface
    public interface RowMapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    /** The SQLSTATEs that are not a refusal: connection errors, deadlock, insufficient resources, shutdown and lock timeout. */
    private static final Pattern TRANSIENT = Pattern.compile("(08|40|53|57)...|55P03");

    private Jdbc() {}

    /** Maps all rows. A statement without a result set has none. */
    public static <T> List<T> list(Connection connection, String sql, RowMapper<T> mapper, @Nullable Object... values)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, values);
            List<T> rows = new ArrayList<>();
            if (statement.execute()) {
                try (ResultSet row = statement.getResultSet()) {
                    while (row.next()) {
                        rows.add(mapper.map(row));
                    }
                }
            }
            return rows;
        }
    }

    public static <T> Optional<T> first(
            Connection connection, String sql, RowMapper<T> mapper, @Nullable Object... values) throws SQLException {
        return list(connection, sql, mapper, values).stream().findFirst();
    }

    /** The first row, or nothing if the server refuses. Managed services refuse functions, each with its own SQLSTATE. */
    public static <T> Optional<T> ifAllowed(
            Connection connection, String sql, RowMapper<T> mapper, @Nullable Object... values) throws SQLException {
        try {
            return first(connection, sql, mapper, values);
        } catch (SQLException e) {
            if (e.getSQLState() == null || TRANSIENT.matcher(e.getSQLState()).matches()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Runs a statement and returns the number of rows that it changed. */
    public static long execute(Connection connection, String sql, @Nullable Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, values);
            statement.execute();
            return statement.getLargeUpdateCount();
        }
    }

    public static void bind(PreparedStatement statement, @Nullable Object[] values) throws SQLException {
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
    }
}
