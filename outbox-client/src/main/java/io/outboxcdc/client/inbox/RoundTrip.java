package io.outboxcdc.client.inbox;

import java.sql.Connection;
import java.sql.PreparedStatement;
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

    private final List<String> statements = new ArrayList<>();
    private final List<Object> parameters = new ArrayList<>();
    private final List<ResultReader> readers = new ArrayList<>();

    RoundTrip add(String sql, List<Object> values, ResultReader reader) {
        statements.add(sql);
        parameters.addAll(values);
        readers.add(reader);
        return this;
    }

    RoundTrip then(RoundTrip following) {
        statements.addAll(following.statements);
        parameters.addAll(following.parameters);
        readers.addAll(following.readers);
        return this;
    }

    void run(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(String.join("; ", statements))) {
            for (int i = 0; i < parameters.size(); i++) {
                statement.setObject(i + 1, parameters.get(i));
            }
            statement.execute();
            for (ResultReader reader : readers) {
                reader.read(statement);
                statement.getMoreResults();
            }
        }
    }
}
