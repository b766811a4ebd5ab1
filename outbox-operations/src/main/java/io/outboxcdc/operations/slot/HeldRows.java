package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.read.HoldTables;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.table.MappedTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Divides undelivered events between a recovery and the connector's holds. The recovery deletes the offset by which the task would
 * settle its last steps, so they are settled here from what Kafka has.
 */
final class HeldRows {

    private static final String RELEASED = """
            DELETE FROM %1$s WHERE slot_name = %2$s AND event_id IN (
                SELECT event_id FROM %1$s JOIN pg_temp.arrived ON id = event_id
                WHERE slot_name = %2$s AND delivered AND in_kafka AND removed_step IS NOT NULL GROUP BY 1)""";

    /** An earlier event of the aggregate may be missing from Kafka, so these are replayed after it. */
    private static final String UNCOMMITTED = """
            DELETE FROM %s AS entry USING %s AS reader
            WHERE entry.slot_name = ? AND reader.slot_name = entry.slot_name AND added_step > committed_step AND place = added_step
              AND event_id IN (SELECT id FROM %s)""";

    private HeldRows() {}

    /** Removes the events that the connector will release itself. */
    static void removeFrom(ReplayQueue queue, Connection connection, String slot, List<MappedTable> tables)
            throws SQLException {
        HoldTables holds =
                HoldTables.of(connection, tables.stream().map(MappedTable::id).toList()::contains, false);
        for (TableId outbox : holds.outboxes()) {
            String held = Sql.related(outbox, "held").sql();
            Sql.execute(connection, RELEASED.formatted(held, Sql.literal(slot)));
            Sql.execute(
                    connection,
                    UNCOMMITTED.formatted(
                            held, Sql.related(outbox, "hold_reader").sql(), queue.table()),
                    slot);
        }
        if (!holds.isEmpty()) {
            queue.removeIf(
                    "id IN (SELECT id FROM %s JOIN (SELECT event_id AS id, count(*) AS copies FROM %s AS waiting WHERE reason IS NULL GROUP BY 1)"
                                    .formatted(queue.table(), holds.waiting(List.of(slot)))
                            + " AS followers USING (id) GROUP BY id HAVING count(*) <= min(copies))");
        }
    }
}
