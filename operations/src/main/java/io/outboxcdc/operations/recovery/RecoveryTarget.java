package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.verify.VerifyOptions;
import io.outboxcdc.operations.schema.RepairVersions;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.binding.PipelineIdentity;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.sql.internal.task.ServerIdentity;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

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

    /** Why the connector or the Kafka cluster is not this database's. */
    public Optional<Misdirection> misdirection(Connection connection) throws SQLException {
        Optional<Misdirection> foreign =
                PipelineIdentity.ofConnector(connector.url(), connector.ask(), ServerIdentity.read(connection));
        return foreign.isPresent()
                ? foreign
                : PipelineIdentity.ofKafka(
                        connection, List.of(slot()), scope.tables().routed(connection), scope.client());
    }

    public RepairVersions versions(Connection connection) {
        return new RepairVersions(connection, scope.tables(), Optional.of(connector.client()));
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
