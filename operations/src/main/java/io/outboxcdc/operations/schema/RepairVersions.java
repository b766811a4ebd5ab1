package io.outboxcdc.operations.schema;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.UpgradeCheck;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Applies {@link UpgradeCheck} to what a repair uses.
 *
 * @param connect empty if the repair runs without Kafka Connect
 */
public record RepairVersions(Connection connection, OutboxTables outbox, Optional<ConnectClient> connect) {

    /** The upgrade that must precede a repair, as a sentence. The schema comes first, as in every upgrade. */
    public Optional<String> problem() throws SQLException {
        for (MappedTable table : outbox.selectedIfAny(connection)) {
            Optional<String> problem =
                    UpgradeCheck.ofSchema(OutboxStore.open(connection, table.id()), UpgradeCheck.Part.REGISTRY);
            if (problem.isPresent()) {
                return Optional.of(problem.get() + ".");
            }
        }
        return connect.flatMap(this::pluginVersion)
                .flatMap(version -> UpgradeCheck.ofPlugin(version.major(), version.minor()))
                .map(problem -> problem + ".");
    }

    public void require() throws SQLException {
        Optional<String> problem = problem();
        if (problem.isPresent()) {
            throw new OperationException(problem.get() + " Nothing was changed.");
        }
    }

    /** Empty if the connector does not use the plugin. A proxy that hides the worker's plugins must not block a repair. */
    private Optional<SchemaVersion> pluginVersion(ConnectClient client) {
        try {
            return outbox.connector()
                    .flatMap(pipeline -> SchemaCheck.pluginVersion(
                            client.get("/connector-plugins?connectorsOnly=false"),
                            pipeline.settings().raw()));
        } catch (ConnectRestException hidden) {
            return Optional.empty();
        }
    }
}
