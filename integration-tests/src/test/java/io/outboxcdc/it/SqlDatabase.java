package io.outboxcdc.it;

import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** A database on which a test runs SQL. Each call uses a connection of its own, so it also works after a restart. */
public interface SqlDatabase {

    Connection connect() throws SQLException;

    default void execute(String sql) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** The first column of the first row. Fails if there is no row. */
    default String text(String query) throws SQLException {
        return first(query, row -> row.getString(1));
    }

    /** As {@link #text}; NULL is 0. */
    default long number(String query) throws SQLException {
        return first(query, row -> row.getLong(1));
    }

    private <T> T first(String query, RowMapper<T> mapper) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return mapper.map(row);
        }
    }
}
