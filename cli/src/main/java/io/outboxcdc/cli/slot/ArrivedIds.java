package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.verify.Arrivals;
import io.outboxcdc.client.ledger.Sighting;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The ids of events that Kafka has, in a table of the database session: there may be more than the heap holds. */
final class ArrivedIds {

    /**
     * An event stays behind a missing one of its aggregate, which would else have the last word. A dead letter stays, since its row may
     * have been corrected, and is no gap. An id that several rows have is one: its records do not tell whose they are.
     */
    private static final String LEAVE_OUT = """
            DELETE FROM again WHERE id IN (
                SELECT id FROM (
                    SELECT again.id, seen.delivered,
                        bool_or(seen.id IS NULL OR shared.id IS NOT NULL)
                            OVER (PARTITION BY aggregate_type, aggregate_id ORDER BY %s) AS behind_gap
                    FROM again LEFT JOIN (SELECT id, bool_or(delivered) AS delivered FROM pg_temp.arrived GROUP BY id) AS seen
                        ON seen.id = again.id::text
                    LEFT JOIN (SELECT id FROM (%s) AS every_row WHERE id IN (SELECT id FROM again) GROUP BY id HAVING count(*) > 1) AS shared
                        ON shared.id = again.id) AS event
                WHERE delivered AND NOT behind_gap)
            """;

    private static final String REPEATS =
            "SELECT count(*) FROM again WHERE id::text IN (SELECT id FROM pg_temp.arrived WHERE delivered)";

    private static final int BATCH = 10_000;

    private final PreparedStatement insert;
    private final List<Sighting> batch = new ArrayList<>();

    private ArrivedIds(PreparedStatement insert) {
        this.insert = insert;
    }

    /** Makes the table and fills it, and returns the event topics that were read; once for a connection, in auto-commit mode. */
    static List<String> load(Connection connection, Arrivals arrivals, Instant since)
            throws SQLException, InterruptedException {
        try (Statement statement = connection.createStatement();
                PreparedStatement insert = connection.prepareStatement(
                        "INSERT INTO pg_temp.arrived SELECT * FROM unnest(?::text[], ?::boolean[])")) {
            statement.execute("CREATE TEMPORARY TABLE arrived (id text, delivered boolean)");
            ArrivedIds ids = new ArrivedIds(insert);
            List<String> topics = arrivals.since(since, ids::add);
            ids.flush();
            statement.execute("ANALYZE pg_temp.arrived");
            return topics;
        } catch (NotStored e) {
            throw e.failure;
        }
    }

    /** Takes what need not be sent out of the table {@code again}, which was filled from these. */
    static void leaveOut(Connection connection, List<EventTable> tables) throws SQLException {
        String ids = tables.stream()
                .map(table -> "SELECT id FROM " + table.name())
                .collect(Collectors.joining(" UNION ALL "));
        try (Statement statement = connection.createStatement()) {
            // Nobody else analyses a temporary table, and writers wait for this plan.
            statement.execute("ANALYZE again (id)");
            statement.execute(LEAVE_OUT.formatted(Redelivery.ORDER, ids));
        }
    }

    /** How many events in the table {@code again} Kafka has already. */
    static long repeats(Connection connection) throws SQLException {
        try (Statement query = connection.createStatement();
                ResultSet row = query.executeQuery(REPEATS)) {
            row.next();
            return row.getLong(1);
        }
    }

    private void add(Sighting sighting) {
        batch.add(sighting);
        if (batch.size() == BATCH) {
            flush();
        }
    }

    private void flush() {
        try {
            insert.setObject(1, batch.stream().map(seen -> seen.id().toString()).toArray(String[]::new));
            insert.setObject(2, batch.stream().map(seen -> !seen.deadLetter()).toArray(Boolean[]::new));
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
