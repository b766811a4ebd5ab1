package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.AdvisoryLock;
import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.verify.VerifyOptions;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The pipeline or shard to recover.
 *
 * @param scope its slot, tables, topics and Kafka client
 */
public record RecoveryTarget(SlotConnector connector, VerifyOptions scope) {
    public DatabaseAddress address() {
        return scope.database();
    }

    public String slot() {
        return scope.slots().get(0);
    }

    public AdvisoryLock lock() {
        return AdvisoryLock.slotRecovery(slot());
    }

    /** Whether anything but our retention, which waits for a recovery, may delete outbox rows. */
    public boolean mayDeleteRows(Connection connection) throws SQLException {
        return !new RecoveryRisks(connection, scope.tables().pipeline())
                .deletions(slot(), scope.tables().selected(connection))
                .isEmpty();
    }

    SlotDatabase database(Connection connection) throws SQLException {
        return new SlotDatabase(
                connection,
                slot(),
                scope.tables().selected(connection).stream()
                        .map(MappedTable::id)
                        .toList());
    }
}
