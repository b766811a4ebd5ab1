package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.rule.Routes;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.ReplayCount;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.delivery.topic.RecordTable;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.pipeline.postgres.Sql;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** What is known about each event id, in tables of the database session: there may be more than the heap holds. */
record EvidenceTables(Connection connection) {
    /** A query for the ids of the dead letters, including those before a checkpoint. */
    static final String LETTER_IDS = "SELECT id FROM pg_temp.evidence WHERE kind = 'DEAD_LETTER'";

    private static final String CREATE = """
            DROP TABLE IF EXISTS pg_temp.evidence, pg_temp.pending_id, pg_temp.settled_id, pg_temp.reused_id, pg_temp.unproven_id,
                pg_temp.removable_id CASCADE;
            CREATE TEMPORARY TABLE evidence (
                id text,
                kind text,            -- RECORD, DEAD_LETTER, VERIFIED, IN_SLOT or FILTERED; none of them is a gap
                replays int,          -- see ReplayCount
                letter_xact text,     -- the transaction of the row of a dead letter
                topic text,
                without_row boolean); -- no row had the id when the record was read
            -- The evidence that consumers get the event without a replay.
            CREATE TEMPORARY VIEW delivery AS SELECT * FROM pg_temp.evidence WHERE kind IN ('RECORD', 'VERIFIED', 'IN_SLOT');
            -- The events that an unfinished list or the slot had yet to deliver. Nothing excuses their absence.
            CREATE TEMPORARY TABLE pending_id (id text);
            -- The skipped events whose delivery is established, but whose records a verification may not find.
            CREATE TEMPORARY TABLE settled_id (id text);
            -- The events with a record that may be that of an earlier row. It is no evidence, and they are pending too.
            CREATE TEMPORARY TABLE unproven_id (id text);
            -- The events that may have been delivered, with records that Kafka has removed since.
            CREATE TEMPORARY TABLE removable_id (id text);
            CREATE TEMPORARY TABLE reused_id (id text)""";

    /** The EXISTS saves reading the surveyed rows if every route accepts every record. */
    private static final String REMOVE_COPIES = """
            DELETE FROM pg_temp.evidence WHERE ctid = ANY (ARRAY(
                SELECT seen.ctid FROM pg_temp.evidence AS seen JOIN pg_temp.surveyed USING (id) JOIN route USING (target, aggregate_type)
                WHERE kind = 'RECORD'
                  AND EXISTS (SELECT FROM (SELECT DISTINCT topic FROM pg_temp.evidence WHERE kind = 'RECORD') AS seen, route WHERE %1$s IS NOT TRUE)
                GROUP BY seen.ctid HAVING bool_or(%1$s) IS NOT TRUE))""".formatted(Routes.accepts("seen.topic"));

    /** Creates the tables, or empties them. */
    void create() throws SQLException {
        Sql.execute(connection, CREATE);
    }

    RecordTable records(EventTopics topics, Predicate<String> withoutRow) {
        return new RecordTable(
                connection,
                "pg_temp.evidence",
                List.of(
                        RecordTable.Field.header("id", HeaderText.ID),
                        RecordTable.Field.of(
                                "kind",
                                "text",
                                record -> topics.isDeadLetter(record) ? SkipReason.DEAD_LETTER : SkipReason.RECORD),
                        RecordTable.Field.of("replays", "int", ReplayCount::of),
                        RecordTable.Field.header("letter_xact", "outbox.source.tx"),
                        RecordTable.Field.of("topic", "text", ConsumerRecord::topic),
                        RecordTable.Field.of(
                                "without_row", "boolean", record -> withoutRow.test(HeaderText.id(record)))));
    }

    void addPending(String ids) throws SQLException {
        Sql.execute(connection, "INSERT INTO pg_temp.pending_id " + ids + "; ANALYZE pg_temp.pending_id");
    }

    /**
     * Adds the unpublished events of an earlier list. Their records do not count if ids can be reused: that recovery may have known
     * of a failover, and has replaced the offset that showed it.
     */
    void addListed(String ids, List<MappedTable> tables) throws SQLException {
        addPending(ids);
        if (tables.stream().anyMatch(MappedTable::mayReuseIds)) {
            Sql.execute(connection, "DELETE FROM pg_temp.evidence WHERE id IN (TABLE pg_temp.pending_id)");
        }
    }

    void addReused(Set<String> ids) throws SQLException {
        add("pg_temp.reused_id", ids);
    }

    void addUnproven(Set<String> ids) throws SQLException {
        add("pg_temp.unproven_id", ids);
        add("pg_temp.pending_id", ids);
    }

    private void add(String table, Set<String> ids) throws SQLException {
        if (!ids.isEmpty()) {
            Sql.execute(
                    connection,
                    "INSERT INTO " + table + " SELECT unnest(?::text[])",
                    connection.createArrayOf("text", ids.toArray()));
        }
    }

    void addVerified(ReplayQueue queue, String condition) throws SQLException {
        Sql.execute(
                connection,
                "INSERT INTO pg_temp.evidence (id, kind, replays) SELECT id, 'VERIFIED', replays FROM " + queue.table()
                        + " WHERE " + condition);
    }

    /**
     * Removes the records that are not in the destination of any surveyed row with their id; rows of different tables can share one.
     * The table of {@link Routes#load} must exist.
     */
    void removeCopies() throws SQLException {
        Sql.execute(connection, REMOVE_COPIES);
    }
}
