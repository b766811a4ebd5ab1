package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.checkpoint.Checkpoints;
import io.outboxcdc.operations.delivery.DeliveryRule;
import io.outboxcdc.operations.delivery.Fact;
import io.outboxcdc.operations.delivery.Outcome;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowSurvey;
import io.outboxcdc.operations.table.MappedTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * The ids of the rows that a recovery must look at, in the temporary table {@code affected}. Kafka has all other surveyed events, and
 * none of those follows a gap. Listing too many is harmless, because {@link MissingEvents} decides about each.
 */
final class AffectedRows {

    /**
     * Lists the events that are absent from Kafka. Recent duplicates and dead letters are listed too, with {@code absent} false,
     * for the plan and the verification.
     */
    private static final String CREATE = """
            DROP TABLE IF EXISTS pg_temp.affected;
            CREATE TEMPORARY TABLE affected AS
            SELECT id, absent
            FROM (SELECT id, count(*) AS copies, max(replays) AS replays, max(xact::text) AS xact, bool_or(%s) AS recent
                FROM %s GROUP BY id HAVING bool_or(own)) AS event
            LEFT JOIN (SELECT id, count(*) FILTER (WHERE replays = 0 OR NOT delivered) AS records, max(replays) FILTER (WHERE delivered) AS replays,
                    max(letter_xact) FILTER (WHERE NOT delivered) AS letter_xact
                FROM %s GROUP BY id) AS seen USING (id),
            LATERAL (SELECT copies > 1 OR NOT %s AS absent) AS verdict
            WHERE absent OR recent AND (records > 1 OR letter_xact IS NOT NULL);
            ANALYZE affected""";

    /**
     * Adds the later events of each aggregate that has a gap. It misses none, because a repair can only move a row's times
     * forward.
     */
    private static final String FOLLOWERS = """
            INSERT INTO affected SELECT id, false FROM %s AS event
            JOIN (SELECT coalesce(aggregate_type, '') AS type, coalesce(aggregate_id, '') AS key, min(least(committed, written)) AS first
                FROM %s GROUP BY 1, 2) AS gap ON (type, key) = (coalesce(aggregate_type, ''), coalesce(aggregate_id, ''))
            WHERE own AND (greatest(committed, written) < first) IS NOT TRUE""";

    /** Adds the newest delivered event, from which {@link RemovedRecords} learns how far delivery had come. */
    private static final String NEWEST_DELIVERED = """
            INSERT INTO affected SELECT id, false FROM %s AS event
            WHERE own AND replays = 0 AND %s AND NOT EXISTS (SELECT FROM affected WHERE id = event.id)
            ORDER BY committed DESC NULLS LAST LIMIT 1;
            ANALYZE affected""";

    private final Connection connection;
    private final List<MappedTable> tables;
    private boolean all;

    AffectedRows(Connection connection, List<MappedTable> tables) {
        this.connection = connection;
        this.tables = tables;
    }

    /**
     * Lists the affected rows, and returns the checkpoints that precede all absent rows. Later checkpoints are unsafe: a row that
     * precedes a checkpoint may have a record that was not read, as after an UPDATE, or later verified events that must be
     * replayed with it.
     */
    Checkpoints find(Checkpoints used) throws SQLException {
        String recent = used.isEmpty() ? "true" : used.precede("xact");
        String delivered = DeliveryRule.is(
                Outcome.DELIVERED,
                Map.of(Fact.RECORD, "seen.replays >= event.replays", Fact.DEAD_LETTER, "letter_xact = xact"));
        Sql.execute(connection, CREATE.formatted(recent, RowSurvey.TABLE, PublishedIdTable.TABLE, delivered));
        // Treat all rows as affected if ids cannot identify them, because they are NULL or may overlap between tables.
        all = MappedTable.idsMayClash(tables)
                || Sql.isTrue(connection, "EXISTS (SELECT FROM affected WHERE id IS NULL)");
        if (all) {
            return Checkpoints.NONE;
        }
        connection.setAutoCommit(false);
        ReplayQueue absent = new ReplayQueue(connection, tables);
        absent.select(order -> order.table().idAmong("SELECT id FROM affected WHERE absent"));
        absent.analyze();
        Sql.execute(connection, FOLLOWERS.formatted(RowSurvey.TABLE, absent.table()));
        Sql.execute(connection, NEWEST_DELIVERED.formatted(RowSurvey.TABLE, recent));
        Checkpoints earlier = used.beforeRows(
                        connection,
                        "SELECT row_xact, written - interval '" + MappedTable.clockMargin(tables) + "' FROM "
                                + absent.table())
                .orElse(used);
        connection.setAutoCommit(true);
        return earlier;
    }

    void add(ReplayQueue queue) throws SQLException {
        Sql.execute(connection, "INSERT INTO affected SELECT id, false FROM " + queue.table());
    }

    String condition(MappedTable table) {
        return all ? "true" : table.idAmong("SELECT id FROM pg_temp.affected");
    }

    /** The condition that a queued row is not listed. */
    String omit(ReplayQueue queue) {
        return "NOT EXISTS (SELECT FROM affected WHERE id = " + queue.table() + ".id)";
    }
}
