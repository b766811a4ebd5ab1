package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.operations.topic.HeaderText;
import io.outboxcdc.operations.verify.PublishedIds;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The ids of events that Kafka has, in a table of the database session: there may be more than the heap holds. */
final class PublishedIdTable {

    /**
     * Events after a gap in their aggregate stay queued, so that the newest comes last. A dead letter stays, since its row may have
     * been corrected, but is not a gap. An id that several rows share is a gap, because its records cannot be attributed.
     */
    private static final String DELIVERED = """
            id IN (
                SELECT id FROM (
                    SELECT queued.id, seen.delivered,
                        bool_or(seen.id IS NULL OR shared.id IS NOT NULL OR ambiguous_id)
                            OVER (PARTITION BY aggregate_type, aggregate_id ORDER BY %1$s) AS after_gap
                    FROM %3$s AS queued LEFT JOIN (SELECT id, bool_or(delivered) AS delivered FROM pg_temp.arrived
                        WHERE delivered IS NOT NULL AND id IN (SELECT id FROM %3$s) GROUP BY id) AS seen
                        ON seen.id = queued.id
                    LEFT JOIN (SELECT id FROM (%2$s) AS every_row WHERE id IN (SELECT id FROM %3$s) GROUP BY id HAVING count(*) > 1) AS shared
                        ON shared.id = queued.id) AS event
                WHERE delivered AND NOT after_gap)
            """;

    private PublishedIdTable() {}

    /** Fills the table, in auto-commit mode, and returns the event topics that were read. */
    static List<String> load(Connection connection, PublishedIds publishedIds, Instant since)
            throws SQLException, InterruptedException {
        Sql.execute(connection, "DROP TABLE IF EXISTS pg_temp.arrived");
        createIfAbsent(connection);
        List<String> topics = publishedIds.since(since, batch -> {
            // PostgreSQL text cannot hold NUL, so no row has such an id.
            List<Map.Entry<String, Boolean>> ids = batch.stream()
                    .flatMap(record -> HeaderText.of(record.headers(), HeaderText.ID).stream()
                            .map(id -> Map.entry(
                                    id,
                                    !publishedIds.eventTopics().deadLetters().contains(record.topic()))))
                    .filter(id -> id.getKey().indexOf(0) < 0)
                    .toList();
            Sql.execute(
                    connection,
                    "INSERT INTO pg_temp.arrived SELECT * FROM unnest(?::text[], ?::boolean[])",
                    ids.stream().map(Map.Entry::getKey).toArray(String[]::new),
                    ids.stream().map(Map.Entry::getValue).toArray(Boolean[]::new));
        });
        Sql.execute(connection, "ANALYZE pg_temp.arrived");
        return topics;
    }

    /** {@code delivered} is false for a dead letter, and NULL for an event that is only known to be in the slot. */
    static void createIfAbsent(Connection connection) throws SQLException {
        Sql.execute(
                connection,
                "CREATE TEMPORARY TABLE IF NOT EXISTS arrived (id text, delivered boolean, in_kafka boolean DEFAULT true)");
    }

    /** Adds the ids of {@link SlotContents}, which count as delivered if the slot keeps its position. */
    static void accountForSlot(Connection connection, ReplayQueue queue, boolean keepsPosition) throws SQLException {
        // Kafka's record of a row that outboxctl replay has reinserted may be the original.
        Sql.execute(
                connection,
                "DELETE FROM pg_temp.arrived WHERE id IN (SELECT id FROM " + queue.table()
                        + " JOIN held USING (target, id) WHERE marked)");
        Sql.execute(
                connection,
                "INSERT INTO pg_temp.arrived SELECT id, " + (keepsPosition ? "true" : "NULL") + ", false FROM held");
        Sql.execute(connection, "ANALYZE pg_temp.arrived");
    }

    /** Removes the events that need no replay. */
    static void removeDelivered(ReplayQueue queue) throws SQLException {
        queue.removeIf(DELIVERED.formatted(RowOrder.COLUMNS, queue.allIds(), queue.table()));
    }

    /** How many queued events Kafka already has. */
    static long duplicates(ReplayQueue queue) throws SQLException {
        return queue.count("id IN (SELECT id FROM pg_temp.arrived WHERE delivered)");
    }
}
