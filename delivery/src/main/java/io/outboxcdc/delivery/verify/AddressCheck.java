package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.binding.PipelineIdentity;
import io.outboxcdc.pipeline.connect.WorkerAnswer;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ServerIdentity;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs {@link PipelineIdentity} on a connection of its own. The caller reports a database that cannot be read. */
public record AddressCheck(DatabaseAddress database) {

    public Optional<Misdirection> ofKafka(OutboxTables outbox, List<String> slots, Map<?, ?> client) {
        try (Connection connection = database.connect(PipelineIdentity.TIMEOUT)) {
            return ofKafka(connection, outbox, slots, client);
        } catch (SQLException e) {
            return Optional.empty();
        }
    }

    /** The same on the caller's connection. */
    public static Optional<Misdirection> ofKafka(
            Connection connection, OutboxTables outbox, List<String> slots, Map<?, ?> client) {
        try {
            List<TableName> tables =
                    outbox.named().isEmpty() ? outbox.routed(connection) : MappedTable.ids(outbox.selected(connection));
            return PipelineIdentity.ofKafka(connection, slots, tables, client);
        } catch (SQLException | OperationException e) {
            return Optional.empty();
        }
    }

    public Optional<Misdirection> ofConnector(ConnectTarget cluster, String name, Map<String, String> settings) {
        if (Pipeline.of(settings).readsBinlog()) {
            return Optional.empty();
        }
        // The database comes first, because a worker's login would wait for the same outage.
        try (Connection connection = database.connect(PipelineIdentity.TIMEOUT)) {
            WorkerAnswer answer = WorkerAnswer.ask(cluster.client(PipelineIdentity.TIMEOUT), name, settings);
            return PipelineIdentity.ofConnector(cluster.url(), answer, ServerIdentity.read(connection));
        } catch (SQLException e) {
            return Optional.empty();
        }
    }

    /** Fails with the misdirection, if there is one. */
    public static void refuse(Optional<Misdirection> found) {
        if (found.isPresent()) {
            throw new OperationException(found.get().message());
        }
    }
}
