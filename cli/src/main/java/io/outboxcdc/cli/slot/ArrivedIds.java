package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.replay.RowOrder;
import io.outboxcdc.cli.tables.Sql;
import io.outboxcdc.cli.verify.Arrivals;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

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
                        bool_or(seen.id IS NULL OR shared.id IS NOT NULL OR ambiguous_id)
                            OVER (PARTITION BY aggregate_type, aggregate_id ORDER BY %s) AS behind_gap
                    FROM again LEFT JOIN (SELECT id, bool_or(delivered) AS delivered FROM pg_temp.arrived
                        WHERE delivered IS NOT NULL AND id IN (SELECT id FROM again) GROUP BY id) AS seen
                        ON seen.id = again.id
                    LEFT JOIN (SELECT id FROM (%s) AS every_row WHERE id IN (SELECT id FROM again) GROUP BY id HAVING count(*) > 1) AS shared
                        ON shared.id = again.id) AS event
                WHERE delivered AND NOT behind_gap)
            """;

    private static final String REPEATS =
            "SELECT count(*) FROM again WHERE id IN (SELECT id FROM pg_temp.arrived WHERE delivered)";

    private static final int BATCH = 10_000;

    private final PreparedStatement insert;
    private final Map<String, Boolean> batch = new HashMap<>();

    private ArrivedIds(PreparedStatement insert) {
        this.insert = insert;
    }

    /** Makes the table and fills it, and returns the event topics that were read; in auto-commit mode. */
    static List<String> load(Connection connection, Arrivals arrivals, Instant since)
            throws SQLException, InterruptedException {
        try (Statement statement = connection.createStatement();
                PreparedStatement insert = connection.prepareStatement(
                        "INSERT INTO pg_temp.arrived SELECT * FROM unnest(?::text[], ?::boolean[])")) {
            statement.execute("DROP TABLE IF EXISTS pg_temp.arrived");
            createIfAbsent(connection);
            ArrivedIds ids = new ArrivedIds(insert);
            List<String> topics = arrivals.since(since, ids::add);
            ids.flush();
            statement.execute("ANALYZE pg_temp.arrived");
            return topics;
        } catch (NotStored e) {
            throw e.failure;
        }
    }

    /** {@code delivered} is false for a dead letter, and NULL for an event that is only known to be in the slot. */
    static void createIfAbsent(Connection connection) throws SQLException {
        Sql.execute(
                connection,
                "CREATE TEMPORARY TABLE IF NOT EXISTS arrived (id text, delivered boolean, in_kafka boolean DEFAULT true)");
    }

    /** Adds the ids of {@link SlotContents}, which count as delivered if the slot keeps its position. */
    static void accountForSlot(Connection connection, boolean keepsPosition) throws SQLException {
        // Kafka's record of a row that outboxctl replay has reinserted may be the original.
        Sql.execute(
                connection,
                "DELETE FROM pg_temp.arrived WHERE id IN (SELECT id FROM again JOIN held USING (target, id) WHERE marked)");
        Sql.execute(
                connection,
                "INSERT INTO pg_temp.arrived SELECT id, " + (keepsPosition ? "true" : "NULL") + ", false FROM held");
        Sql.execute(connection, "ANALYZE pg_temp.arrived");
    }

    /** Takes what need not be sent out of the table {@code again}; {@code ids} queries the ids of all rows. */
    static void leaveOut(Connection connection, String ids) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(LEAVE_OUT.formatted(RowOrder.COLUMNS, ids));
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

    private void add(String id, boolean delivered) {
        // PostgreSQL text cannot hold NUL, so no row has such an id.
        if (id.indexOf(0) < 0) {
            batch.merge(id, delivered, Boolean::logicalOr);
        }
        if (batch.size() == BATCH) {
            flush();
        }
    }

    private void flush() {
        try {
            insert.setObject(1, batch.keySet().toArray(String[]::new));
            insert.setObject(2, batch.values().toArray(Boolean[]::new));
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
