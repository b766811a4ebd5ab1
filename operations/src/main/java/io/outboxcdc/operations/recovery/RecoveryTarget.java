package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.verify.VerifyOptions;
import io.outboxcdc.operations.schema.RepairVersions;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.binding.PipelineIdentity;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.sql.internal.task.ServerIdentity;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * The pipeline or shard to recover.
 *
 * @param scope its slot, tables, topics and Kafka client
 */
public record RecoveryTarget(SlotConnector connector, VerifyOptions scope) {

    /** How long a comparison waits for the slot to deliver. */
    private static final Duration SLOT_WAIT = Duration.ofMinutes(1);

    /** The target that a connector's own configuration describes. */
    public static RecoveryTarget of(SlotConnector connector, DatabaseAddress address, Properties kafka) {
        Pipeline pipeline = recoverable(connector);
        for (Router router : pipeline.routers()) {
            for (String option : List.of("dead.letter.topic", "route.topic.replacement")) {
                if (router.options().isReference(option)) {
                    throw new OperationException(
                            router.setting(option) + " comes from a config provider, so the topics"
                                    + " are unknown. Run outboxctl slot recover --watch with --topics and --dead-letter-topic.");
                }
            }
        }
        OutboxTables tables = OutboxTables.of(Optional.of(pipeline));
        List<String> slots = List.of(tables.slot());
        return new RecoveryTarget(
                connector,
                VerifyOptions.of(address, tables, Optional.empty(), slots, kafka, EventTopics.of(pipeline), SLOT_WAIT));
    }

    /** The connector's pipeline. Fails if no recovery can work with it. */
    public static Pipeline recoverable(SlotConnector connector) {
        Pipeline pipeline = connector.pipeline();
        if (pipeline.routers().isEmpty()
                || pipeline.slot().isEmpty()
                || pipeline.publication().isEmpty()) {
            throw new OperationException(
                    "Connector " + connector.name()
                            + " must use pgoutput and an outbox router, and name its slot and publication without a config provider.");
        }
        return pipeline;
    }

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

    /** Whether something other than our retention, which waits for a recovery, is known or likely to delete outbox rows. */
    public boolean mayDeleteRows(Connection connection) throws SQLException {
        for (MappedTable table : scope.tables().selected(connection)) {
            if (new Deletions(connection, table.id())
                    .ofUndelivered(slot(), true)
                    .isPresent()) {
                return true;
            }
        }
        return false;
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
