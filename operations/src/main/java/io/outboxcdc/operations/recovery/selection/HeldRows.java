package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HOLD_READER;

/** Divides undelivered events between a recovery and the connector's holds. It works on a copy of the hold tables, without payloads. */
record HeldRows(SelectionScope scope, List<TableName> outboxes) {
    private static final String CREATE = """
            DROP TABLE IF EXISTS pg_temp.hold_copy CASCADE;
            CREATE TEMPORARY TABLE hold_copy (
                target int, entry bigint, id text, aggregate_id text,
                own boolean,         -- false for the relay and the other shards
                is_letter boolean,
                releasing boolean,
                uncommitted boolean, -- no stored offset covers it
                deleted boolean DEFAULT false);
            CREATE TEMPORARY VIEW waiting_event AS SELECT * FROM pg_temp.hold_copy WHERE NOT deleted AND NOT (releasing AND is_letter)""";

    private static final String COPY = """
            INSERT INTO pg_temp.hold_copy
            SELECT ?, entry, event_id, aggregate_id, slot_name = ?, reason IS NOT NULL, removed_step IS NOT NULL,
                added_step > committed_step AND place = added_step
            FROM %s LEFT JOIN %s USING (slot_name) WHERE %s""";

    private static final String RELEASED = """
            UPDATE pg_temp.hold_copy SET deleted = true WHERE own AND (target, id) IN (
                SELECT target, id FROM pg_temp.hold_copy JOIN pg_temp.evidence USING (id) WHERE own AND releasing AND kind = 'RECORD')""";

    /** These events are replayed, because an earlier event of their aggregate may be missing from Kafka, and must come first. */
    private static final String UNCOMMITTED =
            "UPDATE pg_temp.hold_copy SET deleted = true WHERE own AND uncommitted AND id IN (SELECT id FROM queued)";

    /**
     * Removes the holds that follow a lost event, so that the replay rebuilds them after it. The lost event would otherwise be
     * queued after its successors. It applies only if all held events still have rows.
     */
    private static final String AFTER_LOST_EVENT = """
            WITH held AS (SELECT id, aggregate_id FROM pg_temp.hold_copy WHERE own AND NOT deleted),
            event AS (
                SELECT id, aggregate_id, bool_or(known.id IS NULL) OVER (PARTITION BY aggregate_id ORDER BY %s) AS after_loss
                FROM queued LEFT JOIN (SELECT id FROM held UNION SELECT id FROM pg_temp.evidence) AS known USING (id)
                WHERE aggregate_id IN (SELECT aggregate_id FROM held))
            UPDATE pg_temp.hold_copy SET deleted = true WHERE own AND aggregate_id IN (
                SELECT aggregate_id FROM held LEFT JOIN event USING (id, aggregate_id) GROUP BY 1 HAVING bool_and(after_loss IS TRUE))""".formatted(RowOrder.COLUMNS);

    private static final String REMOVE_FOLLOWERS = """
            DELETE FROM queued WHERE id IN (
                SELECT id FROM queued JOIN (SELECT id, count(*) AS copies FROM pg_temp.waiting_event WHERE NOT is_letter GROUP BY id) AS follower USING (id)
                GROUP BY id HAVING count(*) <= min(copies))""";

    /** Copies the holds as they are now. */
    static HeldRows of(SelectionScope scope) throws SQLException {
        Connection connection = scope.connection();
        List<TableName> outboxes = HoldTables.of(connection, MappedTable.ids(scope.tables()), false)
                .outboxes();
        Sql.execute(connection, CREATE);
        for (TableName outbox : outboxes) {
            Sql.execute(
                    connection,
                    COPY.formatted(
                            HELD.sql(scope.connection(), outbox),
                            HOLD_READER.sql(scope.connection(), outbox),
                            HoldTables.ofSlots(List.of(scope.slot()))),
                    outboxes.indexOf(outbox),
                    scope.slot());
        }
        Sql.execute(connection, "ANALYZE pg_temp.hold_copy");
        return new HeldRows(scope, outboxes);
    }

    /** Whether a task has started to hold for the slot, and the settings still let it. */
    boolean areInUse() throws SQLException {
        for (TableName outbox : outboxes) {
            String reader = "SELECT FROM " + HOLD_READER.sql(scope.connection(), outbox) + " WHERE slot_name = ?";
            if (Sql.hasRows(scope.connection(), reader, scope.slot())) {
                return scope.outbox().pipeline().mayHold();
            }
        }
        return false;
    }

    boolean exist() throws SQLException {
        return Sql.isTrue(scope.connection(), "EXISTS (SELECT FROM pg_temp.hold_copy WHERE own)");
    }

    /** Decides which holds end, given what Kafka has and what is queued. */
    HoldChanges settle() throws SQLException {
        Connection connection = scope.connection();
        Map<TableName, List<Long>> deleted = new HashMap<>();
        if (exist()) {
            Sql.execute(connection, RELEASED);
            Sql.execute(connection, UNCOMMITTED);
            if (new Registrations(scope).lostByKafka()) {
                Sql.execute(connection, AFTER_LOST_EVENT);
            }
            Sql.forEach(
                    connection,
                    "SELECT target, entry FROM pg_temp.hold_copy WHERE deleted",
                    row -> deleted.computeIfAbsent(outboxes.get(row.getInt("target")), first -> new ArrayList<>())
                            .add(row.getLong("entry")));
        }
        return new HoldChanges(deleted);
    }

    /** Removes the queued events that the connector will release itself, and returns their number. */
    long removeFollowers() throws SQLException {
        return Sql.execute(scope.connection(), REMOVE_FOLLOWERS);
    }
}
