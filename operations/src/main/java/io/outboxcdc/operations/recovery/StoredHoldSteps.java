package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.slot.SlotRegistry;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.HoldPosition;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HOLD_READER;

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

    private static final String INTACT =
            "SELECT FROM %s WHERE slot_name = ? AND ? <= version AND NOT ? BETWEEN undone_after + 1 AND undone_before - 1";

    private StoredHoldSteps() {}

    /** Whether the offset covers hold changes that the database has lost or undone. */
    static boolean areLost(RecoveryTarget target, Map<String, ?> offset) throws SQLException {
        HoldPosition position =
                HoldPosition.of(offset).filter(stored -> stored.version() > 0).orElse(null);
        if (position == null) {
            return false;
        }
        try (Connection connection = target.address().connect()) {
            for (TableName outbox : tables(connection, target).outboxes()) {
                String intact = INTACT.formatted(HOLD_READER.sql(connection, outbox));
                if (Sql.hasRows(connection, intact, target.slot(), position.version(), position.step())) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Whether every event that the task has ever held is delivered or resolved. */
    static boolean areAllReleased(Connection connection, RecoveryTarget target) throws SQLException {
        HoldTables holds = tables(connection, target);
        return !areLost(target, target.connector().offset())
                && (holds.isEmpty() || !Sql.isTrue(connection, "EXISTS " + holds.waiting(List.of(target.slot()))));
    }

    private static HoldTables tables(Connection connection, RecoveryTarget target) throws SQLException {
        return HoldTables.of(connection, target.scope().tables().routed(connection), false);
    }

    /**
     * Finalizes the hold changes that the stored offset covers. The task records its committed steps up to a second late.
     * Replaying those would duplicate their dead letters.
     */
    static void commit(Connection connection, RecoveryTarget target) throws SQLException {
        List<TableName> outboxes = target.scope().tables().routed(connection);
        Optional<HoldPosition> position = HoldPosition.of(target.connector().offset());
        if (position.filter(stored -> stored.version() > 0).isPresent()
                && !SlotRegistry.of(connection, target.slot(), outboxes).lostByKafka()) {
            for (TableName outbox : HoldTables.of(connection, outboxes, false).outboxes()) {
                Sql.execute(
                        connection,
                        COMMIT.formatted(HOLD_READER.sql(connection, outbox), HELD.sql(connection, outbox)),
                        position.get().step(),
                        position.get().version(),
                        target.slot());
            }
        }
    }
}
