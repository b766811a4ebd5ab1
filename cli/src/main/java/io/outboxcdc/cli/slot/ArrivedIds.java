package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.verify.Arrivals;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The ids of events that Kafka has, in a table of the database session: there may be more than the heap holds. */
final class ArrivedIds {

    /** A condition for a row named {@code event}. */
    static final String NOT_AMONG_THEM =
            " AND NOT EXISTS (SELECT FROM pg_temp.arrived WHERE arrived.id = event.id::text)";

    private static final int BATCH = 10_000;

    private final PreparedStatement insert;
    private final List<String> batch = new ArrayList<>();

    private ArrivedIds(PreparedStatement insert) {
        this.insert = insert;
    }

    /** Makes the table and fills it; once for a connection, in auto-commit mode. */
    static Arrivals.Search load(Connection connection, Arrivals arrivals, Instant since)
            throws SQLException, InterruptedException {
        try (Statement statement = connection.createStatement();
                PreparedStatement insert =
                        connection.prepareStatement("INSERT INTO pg_temp.arrived SELECT unnest(?::text[])")) {
            statement.execute("CREATE TEMPORARY TABLE arrived (id text)");
            ArrivedIds ids = new ArrivedIds(insert);
            Arrivals.Search search = arrivals.since(since, ids::add);
            ids.flush();
            // The planner cannot tell how many events are recent, and may look for each on its own while writers wait.
            statement.execute("CREATE INDEX ON pg_temp.arrived (id)");
            statement.execute("ANALYZE pg_temp.arrived");
            return search;
        } catch (NotStored e) {
            throw e.failure;
        }
    }

    private void add(UUID id) {
        batch.add(id.toString());
        if (batch.size() == BATCH) {
            flush();
        }
    }

    private void flush() {
        try {
            insert.setObject(1, batch.toArray(String[]::new));
            insert.executeUpdate();
            batch.clear();
        } catch (SQLException e) {
            throw new NotStored(e);
        }
    }

    /** Takes the database's failure through the reading of the topics. */
    private static final class NotStored extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private final SQLException failure;

        NotStored(SQLException failure) {
            super(failure);
            this.failure = failure;
        }
    }
}
