package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.sql.internal.task.ShardNames;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.RetriableException;

import java.sql.SQLException;
import java.util.List;

/** A slot that this pipeline used before resharding, and that may have left held events. Immutable. */
record FormerSlot(String name, long committedStep, boolean active) {

    /** Locks the slots with the base name of the session's slot and another shard count. A slot that is being replaced finds none. */
    static List<FormerSlot> lockAll(HoldSession session) throws SQLException {
        String samePipeline = ShardNames.baseSql("slot_name") + " = " + ShardNames.baseSql("{slot}");
        String otherCount = ShardNames.countSql("slot_name") + " IS DISTINCT FROM " + ShardNames.countSql("{slot}");
        // A shard's publication has its slot's name, and the resharding scripts mark it with COMMENT ON PUBLICATION.
        String resharding = "SELECT FROM pg_publication WHERE pubname = {slot}"
                + " AND obj_description(oid, 'pg_publication') LIKE 'resharding: %'";
        String select = """
                SELECT slot_name, committed_step, EXISTS (SELECT FROM pg_replication_slots s WHERE s.slot_name = r.slot_name AND active)
                FROM {hold_reader} r WHERE %s AND %s AND NOT EXISTS (%s)
                ORDER BY 1 FOR UPDATE OF r""".formatted(samePipeline, otherCount, resharding);
        return session.list(select, row -> new FormerSlot(row.getString(1), row.getLong(2), row.getBoolean(3)));
    }

    /** Makes the start retry while the slot's connector has changed held events, but not yet recorded Kafka's commit of that. */
    void requireAllCommitted(HoldSession session) throws SQLException {
        String uncommitted = "SELECT FROM {held} WHERE slot_name = ? AND greatest(added_step, removed_step) > ?";
        if (session.exists(uncommitted, name, committedStep)) {
            throw new RetriableException(TaskCode.SHARD_CUTOVER_PENDING.message(
                    "the connector of slot " + name + " is still committing held events."));
        }
    }

    /** Moves the rows of the session's shard, by the row filter of 30_publication.sql, to the session's slot. Returns their number. */
    long handOver(HoldSession session) throws SQLException {
        String ofShard = "coalesce(abs(hashtext(aggregate_id) % " + ShardNames.countSql("{slot}") + ") + 1 = "
                + ShardNames.numberSql("{slot}") + ", true)";
        return session.execute("UPDATE {held} SET slot_name = {slot} WHERE slot_name = ? AND " + ofShard, name);
    }
}
