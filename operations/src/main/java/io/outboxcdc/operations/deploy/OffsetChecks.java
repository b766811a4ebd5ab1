package io.outboxcdc.operations.deploy;

import io.outboxcdc.operations.slot.LossEstimator;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.Findings;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.connect.offset.OffsetCheck;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.RecoveryOption;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.store.RowsBeforeSlot;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Compares a connector's stored offset with its slot, which the {@code context} has read in that order, before the end of the WAL. */
record OffsetChecks(Pipeline pipeline, SlotContext context, ConnectorFacts reader, Findings out) {

    private static final String RECOVER = "see docs/how-to/recover-and-fail-over.md#recover-a-slot";
    private static final String ROWS_BEFORE_SLOT = "ROWS_BEFORE_SLOT";

    /** {@code connector} reads the deployed connector and its offset, and is called after the slot has been read. */
    static List<Problem> run(
            Connection connection,
            DatabaseAddress database,
            Pipeline pipeline,
            Supplier<Optional<ConnectorFacts>> connector)
            throws SQLException {
        if (pipeline.slot().isEmpty()) {
            return List.of();
        }
        SlotDatabase slots = slotDatabase(connection, pipeline);
        Optional<ReplicationSlot> slot = slots.read(Optional.empty()).slot();
        Optional<ConnectorFacts> reader = connector.get();
        if (reader.isEmpty()) {
            return List.of();
        }
        SlotContext context = new SlotContext(slots.read(reader).server(), slot, reader);
        OffsetChecks checks = of(pipeline, context);
        int timeline = timeline(connection);
        boolean idle = slot.filter(found -> found.activePid().isEmpty() && !found.lost())
                .isPresent();
        if (checks.position(timeline).isEmpty()
                && idle
                && !context.offsetCheck(pipeline, timeline).isForked()) {
            if (reader.get().knownOffset().isEmpty()) {
                checks.firstStart(connection);
            } else {
                checks.lateCommits(
                        connection, database, reader.get().knownOffset().get());
            }
        }
        return checks.out.all();
    }

    /** The context must have a connector. */
    static OffsetChecks of(Pipeline pipeline, SlotContext context) {
        ConnectorFacts reader = context.connector().orElseThrow();
        return new OffsetChecks(
                pipeline, context, reader, new Findings(new ArrayList<>(), "connector " + reader.name()));
    }

    /** What is wrong with the offset's position. An unknown timeline is 0. */
    List<Problem> position(int timeline) {
        Optional<Lsn> offset = reader.knownOffset().flatMap(ConnectorOffset::farthest);
        if (offset.isEmpty()) {
            return List.of();
        }
        String keeps = "Kafka Connect has stored offset " + offset.get() + " for connector " + reader.name();
        OffsetCheck check = context.offsetCheck(pipeline, timeline);
        if (check.ahead().isPresent()) {
            out.error(
                    "OFFSET_AHEAD",
                    keeps + ", and the server's WAL ends at " + context.server().end()
                            + ": resuming there would skip everything written until the WAL reaches that offset",
                    "Find out whether this is the right server, restored or failed over. If it is, "
                            + rewind("OFFSET_AHEAD"));
        } else if (context.slot().isEmpty()) {
            // Otherwise the offset belongs to another slot, and another check reports the missing one.
            if (reader.pipeline().slotAsWritten().equals(slot())) {
                out.error(
                        "OFFSET_WITHOUT_SLOT",
                        keeps + ", and slot " + slot() + " does not exist: events committed since then will not stream",
                        "Run outboxctl slot recover: " + RECOVER + ".");
            }
        } else if (!check.isForked()
                && isUnread()
                && offset.get().isAfter(context.server().registered().orElseThrow())) {
            out.error(
                    "OFFSET_OF_ANOTHER_SLOT",
                    keeps + ", but no client has read slot " + slot() + " since it was registered at "
                            + context.server().registered().get()
                            + ": the offset comes from a first heartbeat or from another slot or server, and what was committed in between would never be"
                            + " delivered",
                    "To start at the slot, " + forget() + ".");
        } else {
            check.gap()
                    .ifPresent(gap -> out.error(
                            "OFFSET_GAP",
                            keeps + ", and slot " + slot() + " has confirmed " + gap.slot() + ": "
                                    + Words.bytes(gap.bytes()) + " of WAL in between would never be delivered",
                            "Keep the offset, and replay the gap with outboxctl slot recover: " + RECOVER + "."));
        }
        return out.all();
    }

    /** The offset is within the WAL, but transactions before it may have been committed after it was stored. */
    private void lateCommits(Connection connection, DatabaseAddress database, ConnectorOffset stored) {
        if (stored.farthest().isEmpty() || stored.time().isEmpty()) {
            return;
        }
        Lsn offset = stored.farthest().get();
        Instant time = stored.time().get();
        try {
            long late = new LossEstimator(connection, database, slot())
                    .lateCommits(context, pipeline.publicationAsWritten(), offset, time);
            if (late > 0) {
                out.error(
                        "OFFSET_PASSED",
                        "Kafka Connect has stored offset " + offset + " of " + time.truncatedTo(ChronoUnit.SECONDS)
                                + " for connector " + reader.name()
                                + ", and transactions before that position were committed"
                                + " later, " + late
                                + " at least: the server was restored, or the offset was moved forward, and their events would never be delivered",
                        "In that case " + rewind("OFFSET_PASSED") + " Run outboxctl verify afterwards.");
            }
        } catch (SQLException e) {
            // A role without REPLICATION is the usual way to deploy, so that is only a note.
            boolean denied = SqlErrors.lacksPrivilege(e);
            out.on("slot " + slot())
                    .add(
                            denied ? Problem.Level.INFO : Problem.Level.WARNING,
                            "NOT_CHECKED",
                            "cannot read slot " + slot()
                                    + " to check whether the offset has passed undelivered events: "
                                    + SqlErrors.firstLine(e),
                            "If the server was restored or the offset was edited, "
                                    + (denied
                                            ? "deploy with a REPLICATION role."
                                            : "run outboxctl verify after the deployment."));
        }
    }

    /** Finds the rows of an own table that precede its idle slot, which a connector without an offset would skip. */
    private void firstStart(Connection connection) throws SQLException {
        String position = RowsBeforeSlot.position(connection, slot());
        if (pipeline.takesSnapshot()
                || pipeline.settings()
                        .keyword(RecoveryOption.ROWS_DELIVERED, "")
                        .equalsIgnoreCase(position)) {
            return;
        }
        String statement = pipeline.usesOutboxConnector()
                ? "set " + RecoveryOption.ROWS_DELIVERED + "=" + position
                : "deploy with --accept " + ROWS_BEFORE_SLOT;
        for (CatalogTable table : new CatalogReader(connection).outboxTables(pipeline)) {
            // The scripts check a registered slot when they create it. A filter keeps rows from it on purpose.
            if (table.hasRegistry() || table.rowFilter().isPresent()) {
                continue;
            }
            String object = "table " + table.id().unquoted();
            String hasRows = object + " has rows from before slot " + slot();
            try {
                if (SqlTransactions.rolledBack(connection, () -> hasRowsBeforeSlot(connection, table))) {
                    out.on(object)
                            .error(
                                    ROWS_BEFORE_SLOT,
                                    hasRows + ", and the connector has no offset: it would skip them",
                                    "To publish them in any order, set snapshot.mode=initial and the router's snapshot.events=route."
                                            + " If they were delivered, " + statement + ".");
                }
            } catch (SQLException e) {
                out.on(object)
                        .info(
                                "NOT_CHECKED",
                                "cannot check whether " + hasRows + ": " + SqlErrors.firstLine(e),
                                "If it may, run outboxctl verify after the deployment.");
            }
        }
    }

    private boolean hasRowsBeforeSlot(Connection connection, CatalogTable table) throws SQLException {
        Sql.execute(connection, "SET LOCAL statement_timeout = '20s'");
        RowsBeforeSlot rows = new RowsBeforeSlot(connection, table.id().sql(), slot());
        boolean mayPeek =
                Sql.isTrue(connection, "SELECT rolsuper OR rolreplication FROM pg_roles WHERE rolname = current_user");
        return mayPeek ? rows.exist(pipeline.publication().orElse(slot())) : rows.existBeforeHorizon();
    }

    private String rewind(String code) {
        return pipeline.checksHistoryOf(reader.knownOffset().orElseThrow())
                ? "deploy with --accept " + code + ": the task resumes at the slot, or fails and names the repair."
                : forget() + ". If the slot was recreated, run outboxctl slot recover instead.";
    }

    private String forget() {
        return "delete the offset, which can duplicate events, with " + CommandHints.deleteOffset(reader.name());
    }

    /**
     * Whether an idle slot is still at its registered position. A connector confirms what it stores, so a later offset cannot
     * have come from this slot.
     */
    private boolean isUnread() {
        return context.slot().flatMap(ReplicationSlot::activePid).isEmpty()
                && context.server().registered().isPresent()
                && context.slot()
                        .flatMap(ReplicationSlot::confirmed)
                        .equals(context.server().registered());
    }

    private String slot() {
        return pipeline.slot().orElse("");
    }

    /** The slot of an outbox that has no registry of its own may be registered in {@code public.outbox_slot}. */
    private static SlotDatabase slotDatabase(Connection connection, Pipeline pipeline) throws SQLException {
        String slot = pipeline.slot().orElseThrow();
        for (CatalogTable table : new CatalogReader(connection).outboxTables(pipeline)) {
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
}
