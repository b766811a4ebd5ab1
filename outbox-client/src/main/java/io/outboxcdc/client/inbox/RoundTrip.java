package io.outboxcdc.client.inbox;

import io.outboxcdc.sql.internal.task.Jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Statements that are sent to the database together. They run in order, each with its own snapshot under READ COMMITTED, and the first
 * error skips the rest.
 */
final class RoundTrip {

    /** Reads the current result of an executed statement. */
    interface ResultReader {
        void read(Statement executed) throws SQLException;
    }

    /** Consumes the current row. */
    interface RowReader {
        void read(ResultSet row) throws SQLException;
    }

    private final List<String> statements = new ArrayList<>();
    private final List<Object> parameters = new ArrayList<>();
    private final List<ResultReader> readers = new ArrayList<>();

    RoundTrip add(String sql, List<Object> values, ResultReader reader) {
        statements.add(sql);
        parameters.addAll(values);
        readers.add(reader);
        return this;
    }

    RoundTrip query(String sql, List<Object> values, RowReader reader) {
        return add(sql, values, executed -> {
            try (ResultSet row = executed.getResultSet()) {
                while (row.next()) {
                    reader.read(row);
                }
            }
        });
    }

    RoundTrip then(RoundTrip following) {
        statements.addAll(following.statements);
        parameters.addAll(following.parameters);
        readers.addAll(following.readers);
        return this;
    }

    void run(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(String.join("; ", statements))) {
            Jdbc.bind(statement, parameters.toArray());
            statement.execute();
            for (ResultReader reader : readers) {
                reader.read(statement);
                statement.getMoreResults();
            }
        }
    }
}
