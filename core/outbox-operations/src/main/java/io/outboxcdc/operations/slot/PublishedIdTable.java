package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.delivery.Routes;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.operations.replay.RowSurvey;
import io.outboxcdc.operations.replay.Skipped;
import io.outboxcdc.operations.table.ReplayCount;
import io.outboxcdc.operations.topic.HeaderText;
import io.outboxcdc.operations.topic.RecordTable;
import io.outboxcdc.operations.topic.RecordTable.Field;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Predicate;

/** The ids of events that Kafka has, in a table of the database session: there may be more than the heap holds. */
final class PublishedIdTable {

    /**
     * The table's name, for queries. {@code delivered} is false for a dead letter or a filtered event, and NULL for an event that
     * is only known to be in the slot or in an unfinished list. {@code in_kafka} is true for a record that was read, {@code replays}
     * is its {@link ReplayCount}, and {@code letter_xact} is the transaction of a dead letter's row.
     */
    static final String TABLE = "pg_temp.arrived";

    /** A query for the ids of the dead letters, including those before a checkpoint. */
    static final String LETTER_IDS = "SELECT id FROM " + TABLE + " WHERE in_kafka AND NOT delivered";

    /**
     * Removes the queued events that need no replay. Events after a gap in their aggregate stay queued, so that the newest comes
     * last. A redrive or replay that has not arrived stays, but is not a gap. An id that several rows share is a gap, because its
     * records cannot be attributed.
     */
    private static final String DELIVERED = """
            WITH seen AS (
                SELECT id, max(replays) FILTER (WHERE delivered) AS replays FROM pg_temp.arrived WHERE delivered IS NOT NULL GROUP BY id),
            known AS (SELECT id, aggregate_id FROM %3$s WHERE id IN (SELECT id FROM seen)),
            event AS (
                SELECT id, seen.replays >= queued.replays AS delivered,
                    bool_or(seen.id IS NULL OR shared.id IS NOT NULL OR ambiguous_id)
                        OVER (PARTITION BY aggregate_type, aggregate_id ORDER BY %1$s) AS after_gap
                FROM %3$s AS queued LEFT JOIN seen USING (id)
                LEFT JOIN (SELECT id FROM (%2$s) AS every_row GROUP BY id HAVING count(*) > 1) AS shared USING (id)
                WHERE coalesce(aggregate_id, '') IN (SELECT coalesce(aggregate_id, '') FROM known))
            DELETE FROM %3$s WHERE id IN (SELECT id FROM event WHERE delivered AND NOT after_gap)""";

    /**
     * The condition that a dead letter belongs to this version of the row. A row that was redriven or corrected since has another
     * transaction id.
     */
    private static final String IS_LETTER = """
            refusal IS NULL AND NOT ambiguous_id
                AND (id, row_xact::text) IN (SELECT id, letter_xact FROM pg_temp.arrived WHERE NOT delivered)
                AND id NOT IN (SELECT id FROM %1$s WHERE id IN (SELECT id FROM pg_temp.arrived WHERE NOT delivered) GROUP BY id HAVING count(*) > 1)""";

    /** The EXISTS saves reading the surveyed rows if every route accepts every record. */
    private static final String REMOVE_COPIES = """
            DELETE FROM pg_temp.arrived WHERE ctid = ANY (ARRAY(
                SELECT seen.ctid FROM pg_temp.arrived AS seen JOIN %1$s AS event USING (id) JOIN route USING (target, aggregate_type)
                WHERE delivered AND in_kafka
                  AND EXISTS (SELECT FROM (SELECT DISTINCT topic FROM pg_temp.arrived WHERE delivered AND in_kafka) AS seen, route WHERE %2$s IS NOT TRUE)
                GROUP BY seen.ctid HAVING bool_or(%2$s) IS NOT TRUE))""";

    private PublishedIdTable() {}

    static void drop(Connection connection) throws SQLException {
        Sql.execute(connection, "DROP TABLE IF EXISTS " + TABLE);
    }

    /** Adds the ids of events that an unfinished list has not published, so that nothing excuses their absence. */
    static void addListed(Connection connection, String ids) throws SQLException {
        Sql.execute(
                connection, "INSERT INTO pg_temp.arrived (id, in_kafka) SELECT id, false FROM (" + ids + ") AS listed");
        Sql.execute(connection, "ANALYZE pg_temp.arrived");
    }

    /**
     * Removes the records that are not in the destination of any surveyed row with their id; rows of different tables can share one.
     * The table of {@link Routes#load} must exist.
     */
    static void removeCopies(Connection connection) throws SQLException {
        Sql.execute(connection, REMOVE_COPIES.formatted(RowSurvey.TABLE, Routes.accepts("seen.topic")));
    }

    /** Creates an empty table if none was loaded, for a replay without access to Kafka. */
    static void createIfAbsent(Connection connection) throws SQLException {
        table(connection, record -> false).createIfAbsent();
    }

    static RecordTable table(Connection connection, Predicate<ConsumerRecord<?, ?>> isLetter) {
        return new RecordTable(
                connection,
                TABLE,
                List.of(
                        Field.header("id", HeaderText.ID),
                        Field.of("delivered", "boolean", record -> !isLetter.test(record)),
                        Field.of("in_kafka", "boolean", record -> true),
                        Field.of("replays", "int", ReplayCount::of),
                        Field.header("letter_xact", "outbox.source.tx"),
                        Field.of("topic", "text", ConsumerRecord::topic)));
    }

    /** Counts the queued rows that meet a condition as delivered. */
    static void addDelivered(Connection connection, ReplayQueue queue, String condition) throws SQLException {
        Sql.execute(
                connection,
                "INSERT INTO pg_temp.arrived SELECT id, true, false, replays FROM " + queue.table() + " WHERE "
                        + condition);
    }

    /** Adds the ids of {@link SlotContents}, which count as delivered if the slot keeps its position. */
    static void accountForSlot(Connection connection, boolean keepsPosition) throws SQLException {

        Sql.execute(
                connection,
                "INSERT INTO pg_temp.arrived SELECT id, " + (keepsPosition ? "true" : "NULL") + ", false, "
                        + Integer.MAX_VALUE + " FROM " + SlotContents.TABLE);
        Sql.execute(connection, "ANALYZE pg_temp.arrived");
    }

    /**
     * Records the queued rows that a header filter drops, so that their absence from Kafka is not a gap. They are still replayed,
     * so that the filter itself decides and nothing can be lost.
     */
    static void accountForFilters(Connection connection, ReplayQueue queue, HeaderFilters filters) throws SQLException {
        Sql.execute(
                connection,
                "INSERT INTO pg_temp.arrived SELECT id, false, false FROM ("
                        + queue.ids(table -> "(" + filters.drops(table) + ") AND "
                                + table.idAmong("SELECT id FROM " + queue.table()))
                        + ") AS dropped");
    }

    /** Leaves rejected rows to a redrive, which checks their order and resolves their letters. */
    static void markLetters(ReplayQueue queue, String condition) throws SQLException {
        queue.skipIf(Skipped.Reason.DEAD_LETTER, IS_LETTER.formatted(queue.table()) + " AND " + condition);
    }

    /** Removes the events that need no replay. */
    static void removeDelivered(Connection connection, ReplayQueue queue) throws SQLException {
        Sql.execute(
                connection,
                DELIVERED.formatted(RowOrder.COLUMNS, queue.idsAmong("SELECT id FROM known"), queue.table()));
    }

    /** How many queued events Kafka already has. */
    static long duplicates(ReplayQueue queue) throws SQLException {
        return queue.count("EXISTS (SELECT FROM pg_temp.arrived WHERE id = " + queue.table()
                + ".id AND delivered AND replays >= " + queue.table() + ".replays)");
    }
}
