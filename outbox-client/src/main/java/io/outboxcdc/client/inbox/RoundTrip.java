package io.outboxcdc.client.inbox;

import io.outboxcdc.sql.internal.Pipelining;
import io.outboxcdc.sql.internal.task.Jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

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

    private record Step(String sql, List<Object> values, ResultReader reader) {}

    private final List<Step> steps = new ArrayList<>();

    RoundTrip add(String sql, List<Object> values, ResultReader reader) {
        steps.add(new Step(sql, values, reader));
        return this;
    }

    RoundTrip add(String sql) {
        return add(sql, List.of(), executed -> {});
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
        steps.addAll(following.steps);
        return this;
    }

    void run(Connection connection) throws SQLException {
        if (Pipelining.isSupported(connection)) {
            send(connection, steps);
        } else {
            for (Step step : steps) {
                send(connection, List.of(step));
            }
        }
    }

    private static void send(Connection connection, List<Step> together) throws SQLException {
        StringJoiner sql = new StringJoiner("; ");
        List<Object> values = new ArrayList<>();
        for (Step step : together) {
            sql.add(step.sql());
            values.addAll(step.values());
        }
        try (PreparedStatement statement = connection.prepareStatement(sql.toString())) {
            Jdbc.bind(statement, values.toArray());
            statement.execute();
            for (Step step : together) {
                step.reader().read(statement);
                statement.getMoreResults();
            }
        }
    }
}
