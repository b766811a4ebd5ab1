package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.tables.MappedTable;
import io.outboxcdc.cli.verify.VerifyOptions;
import io.outboxcdc.stack.PostgresAddress;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The pipeline or shard to recover.
 *
 * @param scope its slot, tables, topics and Kafka client
 */
record RecoveryTarget(PostgresAddress address, SlotConnector connector, VerifyOptions scope) {
    String slot() {
        return scope.slots().get(0);
    }

    /** Keeps two recoveries apart. The monitor recognizes a running recovery by this lock. */
    String lockName() {
        return "slot recover " + slot();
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
