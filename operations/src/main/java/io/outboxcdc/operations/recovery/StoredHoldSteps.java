package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.slot.SlotRegistry;
import io.outboxcdc.pipeline.model.TableId;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.internal.task.HoldPosition;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** A starting task uses its offset to finalize its latest hold changes (steps). A recovery replaces that offset, so it does the same first. */
final class StoredHoldSteps {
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

    private StoredHoldSteps() {}

    /**
     * Finalizes the hold changes that the stored offset covers. The task records its committed steps up to a second late.
     * Replaying those would duplicate their dead letters.
     */
    static void commit(Connection connection, RecoveryTarget target) throws SQLException {
        List<TableId> outboxes = target.scope().tables().routed(connection);
        if (!target.scope().tables().pipeline().holdsAggregates()
                || SlotRegistry.of(connection, target.slot(), outboxes).lostByKafka()) {
            return;
        }
        Optional<HoldPosition> position = HoldPosition.of(target.connector().offset());
        if (position.isPresent()) {
            for (TableId outbox : HoldTables.of(connection, outboxes, false).outboxes()) {
                Sql.execute(
                        connection,
                        COMMIT.formatted(
                                Sql.related(outbox, "hold_reader").sql(),
                                Sql.related(outbox, "held").sql()),
                        position.get().step(),
                        position.get().version(),
                        target.slot());
            }
        }
    }
}
