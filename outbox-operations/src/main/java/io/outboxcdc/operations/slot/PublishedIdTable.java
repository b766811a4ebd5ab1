package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.replay.ReplayMarker;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.operations.topic.HeaderText;
import io.outboxcdc.operations.verify.PublishedIds;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;

/** The ids of events that Kafka has, in a table of the database session: there may be more than the heap holds. */
final class PublishedIdTable {

    /**
     * Events after a gap in their aggregate stay queued, so that the newest comes last. A redrive or replay that has not
     * arrived stays, but is not a gap. An id that several rows share is a gap, because its records cannot be attributed.
     */
    private static final String DELIVERED = """
            id IN (
                SELECT id FROM (
                    SELECT queued.id, seen.replays >= queued.replays AS delivered,
                        bool_or(seen.id IS NULL OR shared.id IS NOT NULL OR ambiguous_id)
                            OVER (PARTITION BY aggregate_type, aggregate_id ORDER BY %1$s) AS after_gap
                    FROM %3$s AS queued LEFT JOIN (SELECT id, max(replays) FILTER (WHERE delivered) AS replays FROM pg_temp.arrived
                        WHERE delivered IS NOT NULL AND id IN (SELECT id FROM %3$s) GROUP BY id) AS seen
                        ON seen.id = queued.id
                    LEFT JOIN (SELECT id FROM (%2$s) AS every_row WHERE id IN (SELECT id FROM %3$s) GROUP BY id HAVING count(*) > 1) AS shared
                        ON shared.id = queued.id) AS event
                WHERE delivered AND NOT after_gap)
            """;

    /** Only if the letter is of this very row: one that was redriven or corrected since has another transaction. */
    private static final String MARK_LETTERS = """
            UPDATE %s SET refusal = 'DEAD_LETTER' WHERE refusal IS NULL AND NOT ambiguous_id
                AND (id, row_xact::text) IN (SELECT id, letter_xact FROM pg_temp.arrived WHERE NOT delivered)
                AND id NOT IN (SELECT id FROM %1$s WHERE id IN (SELECT id FROM pg_temp.arrived WHERE NOT delivered) GROUP BY id HAVING count(*) > 1)""";

    private PublishedIdTable() {}

    /** Fills the table, in auto-commit mode, and returns the event topics that were read. */
    static List<String> load(Connection connection, PublishedIds publishedIds, Instant since)
            throws SQLException, InterruptedException {
        Sql.execute(connection, "DROP TABLE IF EXISTS pg_temp.arrived");
        createIfAbsent(connection);
        List<String> topics = publishedIds.since(since, batch -> {
            List<ConsumerRecord<byte[], byte[]>> records = batch.stream()
                    .filter(record -> header(record, HeaderText.ID) != null)
                    .toList();
            Sql.execute(
                    connection,
                    "INSERT INTO pg_temp.arrived (id, delivered, replays, letter_xact) SELECT * FROM unnest(?::text[], ?::boolean[], ?::int[], ?::text[])",
                    records.stream()
                            .map(record -> header(record, HeaderText.ID))
                            .toArray(String[]::new),
                    records.stream()
                            .map(record -> !publishedIds.eventTopics().isDeadLetter(record))
                            .toArray(Boolean[]::new),
                    records.stream().mapToInt(ReplayMarker::count).toArray(),
                    records.stream()
                            .map(record -> header(record, "outbox.source.tx"))
                            .toArray(String[]::new));
        });
        Sql.execute(connection, "ANALYZE pg_temp.arrived");
        return topics;
    }

    /** PostgreSQL text cannot hold NUL, so no row has such a value. */
    private static @Nullable String header(ConsumerRecord<?, ?> record, String name) {
        return HeaderText.of(record.headers(), name)
                .filter(text -> text.indexOf(0) < 0)
                .orElse(null);
    }

    /** {@code delivered} is false for a dead letter or a filtered event, and NULL for an event that is only known to be in the slot. */
    static void createIfAbsent(Connection connection) throws SQLException {
        Sql.execute(
                connection,
                "CREATE TEMPORARY TABLE IF NOT EXISTS arrived (id text, delivered boolean, in_kafka boolean DEFAULT true, replays int, letter_xact text)");
    }

    /** Adds the ids of {@link SlotContents}, which count as delivered if the slot keeps its position. */
    static void accountForSlot(Connection connection, boolean keepsPosition) throws SQLException {

        Sql.execute(
                connection,
                "INSERT INTO pg_temp.arrived SELECT id, " + (keepsPosition ? "true" : "NULL") + ", false, "
                        + Integer.MAX_VALUE + " FROM held");
        Sql.execute(connection, "ANALYZE pg_temp.arrived");
    }

    /** A row that a filter drops is not a gap. It stays queued, so that the filter itself decides and nothing can be lost. */
    static void accountForFilters(Connection connection, ReplayQueue queue, HeaderFilters filters) throws SQLException {
        Sql.execute(
                connection,
                "INSERT INTO pg_temp.arrived SELECT id, false, false FROM (" + queue.ids(filters::drops)
                        + ") AS dropped");
    }

    /** Leaves rejected rows to a redrive, which checks their order and resolves their letters. */
    static void markLetters(Connection connection, ReplayQueue queue, String condition) throws SQLException {
        Sql.execute(connection, MARK_LETTERS.formatted(queue.table()) + " AND " + condition);
    }

    /** Removes the events that need no replay. */
    static void removeDelivered(ReplayQueue queue) throws SQLException {
        queue.removeIf(DELIVERED.formatted(RowOrder.COLUMNS, queue.allIds(), queue.table()));
    }

    /** How many queued events Kafka already has. */
    static long duplicates(ReplayQueue queue) throws SQLException {
        return queue.count("EXISTS (SELECT FROM pg_temp.arrived WHERE id = " + queue.table()
                + ".id AND delivered AND replays >= " + queue.table() + ".replays)");
    }
}
