package io.outboxcdc.operations.slot;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.read.HoldTables;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.operations.table.MappedTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Divides undelivered events between a recovery and the connector's holds. A starting task uses its offset to finalize or undo
 * its latest hold changes (steps). A recovery deletes that offset, so this class settles them first, from the offset and from
 * what Kafka has.
 */
final class HeldRows {

    private static final String RELEASED = """
            DELETE FROM %1$s WHERE slot_name = %2$s AND event_id IN (
                SELECT event_id FROM %1$s JOIN %3$s ON id = event_id
                WHERE slot_name = %2$s AND delivered AND in_kafka AND removed_step IS NOT NULL GROUP BY 1)""";

    /**
     * Deletes the holds that no stored offset covers, so that their events are replayed. An earlier event of their aggregate may
     * be missing from Kafka, and must come first.
     */
    private static final String UNCOMMITTED = """
            DELETE FROM %s AS entry USING %s AS reader
            WHERE entry.slot_name = ? AND reader.slot_name = entry.slot_name AND added_step > committed_step AND place = added_step
              AND event_id IN (SELECT id FROM %s)""";

    /**
     * Finalizes the hold changes (steps) that the offset covers, as a starting task does, unless the database has lost or undone
     * some of them.
     */
    private static final String COMMIT = """
            WITH reader AS (
                UPDATE %s SET committed_step = step FROM (VALUES (?::bigint, ?::bigint)) AS stored (step, writes)
                WHERE slot_name = ? AND step > committed_step AND writes <= version AND NOT (step > undone_after AND step < undone_before)
                RETURNING slot_name, step)
            DELETE FROM %s AS entry USING reader WHERE entry.slot_name = reader.slot_name AND removed_step <= step""";

    /**
     * Removes the holds that follow a lost event, so that the replay rebuilds them after it. The lost event would otherwise be
     * queued after its successors. It applies only if all held events still have rows.
     */
    private static final String AFTER_LOST_EVENT = """
            WITH entry AS (SELECT event_id AS id, aggregate_id FROM %1$s WHERE slot_name = %2$s),
            event AS (
                SELECT id, aggregate_id, bool_or(known.id IS NULL) OVER (PARTITION BY aggregate_id ORDER BY %4$s) AS after_loss
                FROM %3$s LEFT JOIN (SELECT id FROM entry UNION SELECT id FROM %5$s WHERE delivered IS NOT NULL) AS known USING (id)
                WHERE aggregate_id IN (SELECT aggregate_id FROM entry))
            DELETE FROM %1$s WHERE slot_name = %2$s AND aggregate_id IN (
                SELECT aggregate_id FROM entry LEFT JOIN event USING (id, aggregate_id) GROUP BY 1 HAVING bool_and(after_loss IS TRUE))""";

    private HeldRows() {}

    /**
     * Finalizes the hold changes that the stored offset covers. The task records its committed steps up to a second late.
     * Replaying those would duplicate their dead letters.
     */
    static void commitStoredSteps(Connection connection, RecoveryTarget target) throws SQLException {
        List<TableId> outboxes = target.scope().tables().routed(connection);
        if (!target.scope().tables().pipeline().holdsAggregates()
                || SlotRegistry.of(connection, target.slot(), outboxes).lostByKafka()) {
            return;
        }
        JsonNode offsets =
                target.connector().client().offsets(target.connector().name());
        for (JsonNode stored : offsets) {
            // Connect also keeps the offsets of a former topic.prefix.
            if (!target.scope()
                    .tables()
                    .pipeline()
                    .topicPrefix()
                    .equals(Optional.of(stored.at("/partition/server").asText()))) {
                continue;
            }
            JsonNode offset = stored.path("offset");
            for (TableId outbox :
                    HoldTables.of(connection, outboxes::contains, false).outboxes()) {
                Sql.execute(
                        connection,
                        COMMIT.formatted(
                                Sql.related(outbox, "hold_reader").sql(),
                                Sql.related(outbox, "held").sql()),
                        offset.path("outbox_hold_step").asLong(),
                        offset.path("outbox_hold_version").asLong(Long.MAX_VALUE),
                        target.slot());
            }
        }
    }

    static boolean exist(Connection connection, String slot, List<MappedTable> tables) throws SQLException {
        for (TableId outbox : HoldTables.of(connection, MappedTable.ids(tables)::contains, false)
                .outboxes()) {
            if (Sql.isTrue(
                    connection,
                    "EXISTS (SELECT FROM " + Sql.related(outbox, "held").sql() + " WHERE slot_name = ?)",
                    slot)) {
                return true;
            }
        }
        return false;
    }

    /** Removes the events that the connector will release itself. */
    static void removeFrom(ReplayQueue queue, Connection connection, String slot, List<MappedTable> tables)
            throws SQLException {
        HoldTables holds = HoldTables.of(connection, MappedTable.ids(tables)::contains, false);
        for (TableId outbox : holds.outboxes()) {
            String held = Sql.related(outbox, "held").sql();
            Sql.execute(connection, RELEASED.formatted(held, Sql.literal(slot), PublishedIdTable.TABLE));
            Sql.execute(
                    connection,
                    UNCOMMITTED.formatted(
                            held, Sql.related(outbox, "hold_reader").sql(), queue.table()),
                    slot);
            if (SlotRegistry.of(connection, slot, List.of(outbox)).lostByKafka()) {
                Sql.execute(
                        connection,
                        AFTER_LOST_EVENT.formatted(
                                held, Sql.literal(slot), queue.table(), RowOrder.COLUMNS, PublishedIdTable.TABLE));
            }
        }
        if (!holds.isEmpty()) {
            queue.removeIf(
                    "id IN (SELECT id FROM %s JOIN (SELECT event_id AS id, count(*) AS copies FROM %s AS waiting WHERE reason IS NULL GROUP BY 1)"
                                    .formatted(queue.table(), holds.waiting(List.of(slot)))
                            + " AS followers USING (id) GROUP BY id HAVING count(*) <= min(copies))");
        }
    }
}
