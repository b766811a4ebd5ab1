package io.outboxcdc.operations.deploy;

import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.recovery.ReplayOrder;
import io.outboxcdc.operations.slot.LossEstimator;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.SlotHarms;
import io.outboxcdc.pipeline.postgres.table.TableFindings;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the database for a deployment, and compares its slot with the stored offset. */
final class DatabaseReview {

    private final DatabaseAddress database;
    private final Map<String, String> settings;
    private final String slot;

    DatabaseReview(DatabaseAddress database, Map<String, String> settings) {
        this.database = database;
        this.settings = settings;
        this.slot = Pipeline.of(settings).slot().orElse("");
    }

    /** Empty when the database cannot be read, which adds a finding. */
    Optional<Catalog> catalog(List<ConnectorFacts> connectors, List<Problem> findings) {
        try (Connection connection = database.connect()) {
            Catalog catalog = new CatalogReader(connection).read(Pipeline.of(settings));
            findings.addAll(RowSecurityReview.findings(connection, catalog));
            findings.addAll(SlotHarms.read(connection).findings());
            NeighbourReview.finding(connection, Pipeline.of(settings), connectors)
                    .ifPresent(findings::add);
            new HoldReview(Pipeline.of(settings))
                    .ofDatabase(
                            connection,
                            catalog.tables().stream().map(CatalogTable::id).toList())
                    .ifPresent(findings::add);

            for (CatalogTable table : catalog.tables()) {
                findings.addAll(SqlTransactions.rolledBack(connection, () -> {
                    Sql.execute(connection, "SET LOCAL statement_timeout = '5s'");
                    return TableFindings.read(connection, table.id(), slot);
                }));
            }
            return Optional.of(catalog);
        } catch (SQLException e) {
            findings.add(unreadable(e));
            return Optional.empty();
        }
    }

    List<Problem> replayOrder(boolean newConnector) {
        try (Connection connection = database.connect()) {
            return new ReplayOrder(connection, OutboxTables.of(Optional.of(Pipeline.of(settings))))
                    .findings(newConnector);
        } catch (SQLException e) {
            return List.of(unreadable(e));
        } catch (OperationException e) {
            // Other checks report a table that the settings do not fit.
            return List.of();
        }
    }

    /**
     * Checks the stored offset against the slot. {@code connector} reads the deployed connector and its offset, and is called
     * after the slot has been read.
     */
    List<Problem> offset(Supplier<Optional<ConnectorFacts>> connector) {
        try (Connection connection = database.connect()) {
            SlotDatabase slots = slotDatabase(connection);
            Optional<ReplicationSlot> found = slots.read(Optional.empty()).slot();
            Optional<ConnectorFacts> reader = connector.get();
            SlotContext context = new SlotContext(slots.read(reader).server(), found, reader);
            Pipeline pipeline = Pipeline.of(settings);
            int timeline = timeline(connection);
            List<Problem> offset = OffsetReview.problems(pipeline, context, timeline);
            return offset.isEmpty() && !context.offsetCheck(pipeline, timeline).isForked()
                    ? passed(connection, context)
                    : offset;
        } catch (SQLException e) {
            return List.of(unreadable(e));
        }
    }

    /** The slot of an outbox that has no registry of its own may be registered in {@code public.outbox_slot}. */
    private SlotDatabase slotDatabase(Connection connection) throws SQLException {
        for (CatalogTable table : new CatalogReader(connection).outboxTables(Pipeline.of(settings))) {
            if (table.hasRegistry()) {
                return new SlotDatabase(connection, slot, List.of(table.id()));
            }
        }
        return new SlotDatabase(connection, slot);
    }

    /** The server's timeline; 0 on a standby, or if a managed service refuses the function. */
    private static int timeline(Connection connection) {
        try {
            return Integer.parseInt(Sql.text(connection, "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)"), 16);
        } catch (SQLException e) {
            return 0;
        }
    }

    private Problem unreadable(SQLException e) {
        String problem = "cannot read PostgreSQL at " + database + ": " + e.getMessage();
        String fix = SqlErrors.lacksPrivilege(e)
                ? "Connect as the outbox's owner, or as a member of its monitor role (by default outbox_monitor)."
                : "Correct --jdbc-url, or omit it to skip the database checks.";
        return Problem.error("DATABASE", "server", problem, fix);
    }

    private List<Problem> passed(Connection connection, SlotContext context) throws SQLException {
        Optional<ConnectorOffset> stored = context.connector().flatMap(ConnectorFacts::knownOffset);
        Optional<Lsn> position = stored.flatMap(ConnectorOffset::farthest);
        Optional<Instant> time = stored.flatMap(ConnectorOffset::time);
        boolean idle = context.slot()
                .filter(found -> found.activePid().isEmpty() && !found.lost())
                .isPresent();
        if (idle && context.connector().isPresent() && stored.isEmpty()) {
            return new FirstStartReview(connection, Pipeline.of(settings), slot).findings();
        }
        if (!idle || position.isEmpty() || time.isEmpty()) {
            return List.of();
        }
        long late;
        try {
            late = new LossEstimator(connection, database, slot)
                    .lateCommits(context, Pipeline.of(settings).publicationAsWritten(), position.get(), time.get());
        } catch (SQLException e) {
            return List.of(OffsetReview.passedUnknown(slot, e));
        }
        return late == 0
                ? List.of()
                : List.of(OffsetReview.passed(Pipeline.of(settings), context, position.get(), time.get(), late));
    }
}
