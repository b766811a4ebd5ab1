package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.recovery.selection.AbsencePolicy;
import io.outboxcdc.operations.recovery.selection.MissingEvents;
import io.outboxcdc.operations.recovery.selection.RecoveryKafka;
import io.outboxcdc.operations.recovery.selection.Selection;
import io.outboxcdc.operations.recovery.selection.Selection.Compared;
import io.outboxcdc.operations.recovery.selection.Selection.PriorEvidence;
import io.outboxcdc.operations.recovery.selection.SelectionScope;
import io.outboxcdc.operations.slot.Loss;
import io.outboxcdc.operations.slot.LossEstimator;
import io.outboxcdc.operations.slot.OtherChanges;
import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.operations.slot.SlotPreconditions;
import io.outboxcdc.pipeline.connect.offset.Gap;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SERVER_OFFSET;

/**
 * Applies an operation to a slot while watching its connector, which an operator such as Strimzi can resume at any moment.
 *
 * @param connector reads the connector's current state
 */
public record SlotChange(
        Connection connection,
        DatabaseAddress address,
        String slot,
        OutboxTables tables,
        Supplier<Optional<ConnectorFacts>> connector) {

    /** What the operation would lose, and why it must not be applied, if there is a reason. */
    public record Plan(SlotContext found, SlotOperation operation, Loss loss, List<String> blockers) {}

    /**
     * The replay that follows the recreation of a slot.
     *
     * @param topics the event topics that were read; empty if Kafka was not given
     */
    public record PlannedReplay(SlotReplay replay, Rehearsal rehearsal, Optional<List<String>> topics) {}

    /** Plans the operation. It is passed as a function, because the target of an advance defaults to the stored offset. */
    public Plan plan(Optional<ConnectorFacts> reader, Function<SlotContext, SlotOperation> request)
            throws SQLException {
        SlotContext found = database().read(reader);
        SlotOperation operation = request.apply(found);
        Loss loss = new LossEstimator(connection, address, slot).of(found, operation);
        boolean dropsLostSlot = operation instanceof SlotOperation.Drop
                && found.slot().filter(ReplicationSlot::lost).isPresent();
        if (operation instanceof SlotOperation.Recreate || (loss.bytes() > 0 && !dropsLostSlot)) {
            loss = withOtherTables(loss);
        }
        return new Plan(found, operation, loss, SlotPreconditions.problems(slot, found, operation, loss));
    }

    /** Plans the replay. This is a separate step, because it reads the outbox and all topics. */
    public PlannedReplay planReplay(Plan plan, Instant since, Optional<RecoveryKafka> kafka, Duration maxWritePause)
            throws SQLException, InterruptedException {
        long oldestOpen = plan.found().server().oldestOpen();
        SelectionScope scope = SelectionScope.of(connection, slot, tables, Optional.of(since), oldestOpen);
        RecoverySession.configure(connection);
        Optional<MissingEvents> missing = Optional.empty();
        Optional<List<String>> topics = Optional.empty();
        if (kafka.isPresent()) {
            Compared compared = new Selection(scope, kafka.get(), PriorEvidence.NONE).compare(Optional.empty());
            missing = Optional.of(compared.missingEvents(AbsencePolicy.of(AbsencePolicy.Mode.REPLAY_ALL)));
            topics = Optional.of(compared.topics());
        }
        SlotReplay replay = new SlotReplay(scope, missing, maxWritePause);
        return new PlannedReplay(replay, replay.rehearse(), topics);
    }

    public static void refuse(String slot, List<String> problems) {
        if (!problems.isEmpty()) {
            throw new OperationException("Slot " + slot + " is unchanged:\n  " + String.join("\n  ", problems));
        }
    }

    /** Returns the slot's new state. */
    public SlotContext apply(Plan plan, Optional<PlannedReplay> replay, Consumer<String> progress)
            throws SQLException, InterruptedException {
        refuse(
                slot,
                replay.flatMap(planned -> planned.rehearsal().walRefusal()).stream()
                        .toList());
        if (plan.operation() instanceof SlotOperation.Recreate) {
            OpenTransactions.await(connection, slot, progress);
        }
        // Minutes may have passed since the plan.
        SlotDatabase database = database();
        SlotContext now = database.read(connector.get());
        refuse(slot, SlotPreconditions.problems(slot, now, plan.operation(), plan.loss()));
        database.log(plan.operation(), plan.found(), plan.loss());
        if (replay.isEmpty()) {
            database.perform(plan.operation(), now, plan.loss());
            return database.read(now.connector());
        }
        progress.accept(
                "Recreating the slot and replaying. If this is interrupted, keep the connector stopped and rerun the command.");
        try {
            String publication = plan.found().publication().orElseThrow();
            long before = Sql.number(connection, "SELECT pg_snapshot_xmax(pg_current_snapshot())");
            database.perform(plan.operation(), now, plan.loss());
            SlotReplay.Result result = replay.get().replay().perform(publication, address, progress);
            database.register(publication);
            database.markCompared(before, progress);
            progress.accept(result.summary());
        } catch (SQLException e) {
            throw incomplete(slot, e, connector);
        }
        checkOffset(database, progress);
        return database.read(now.connector());
    }

    /**
     * Adds other captured tables to the loss. The estimate counts only inserts, and the updates and deletes of another captured
     * table are lost too.
     */
    private Loss withOtherTables(Loss loss) throws SQLException {
        if (tables.connector().isEmpty()) {
            return loss;
        }
        return new OtherChanges(tables.pipeline())
                .loss(connection, tables.routed(connection))
                .map(reason -> new Loss(loss.bytes(), Optional.empty(), reason, loss.replaySince()))
                .orElse(loss);
    }

    private SlotDatabase database() throws SQLException {
        return new SlotDatabase(connection, slot, outboxes());
    }

    /** Whether Debezium Server reads the slot, so that advice about Kafka does not apply. */
    public boolean usesDebeziumServer() throws SQLException {
        for (TableName outbox : outboxes()) {
            if (OutboxStore.probe(connection, outbox, SERVER_OFFSET).exists()) {
                return true;
            }
        }
        return false;
    }

    private List<TableName> outboxes() throws SQLException {
        return tables.named().isEmpty() ? tables.routed(connection) : MappedTable.ids(tables.selected(connection));
    }

    static OperationException incomplete(
            String slot, SQLException cause, Supplier<Optional<ConnectorFacts>> connector) {
        return new OperationException(
                "The recovery of slot " + slot + " is incomplete: " + SqlErrors.firstLine(cause) + resumed(connector)
                        + "\nThe events are still in the outbox. Keep the connector stopped and rerun the command.",
                cause);
    }

    /**
     * Checks that the connector did not run too early. A connector that ran before the replay has an offset that the slot has
     * passed. One that starts after it reads all of the replay.
     */
    private void checkOffset(SlotDatabase database, Consumer<String> progress) throws SQLException {
        // The slot is read first, because it never passes the offset of a running connector.
        Optional<ReplicationSlot> current = database.read(Optional.empty()).slot();
        Optional<ConnectorFacts> reader = connector.get();
        if (reader.isPresent()
                && Gap.between(
                                current.flatMap(ReplicationSlot::confirmed),
                                reader.get().knownOffset())
                        .isPresent()) {
            throw new OperationException(
                    "Connector " + reader.get().name() + " ran during the recovery and stored a stale offset. "
                            + SlotPreconditions.howToStop(reader.get()) + " Then rerun the command.");
        }
        reader.filter(each -> !each.reported().hasStopped())
                .ifPresent(
                        each -> progress.accept(
                                "warning: connector " + each.name()
                                        + " was resumed by something else. The replay is complete, and the connector will deliver it."));
    }

    private static String resumed(Supplier<Optional<ConnectorFacts>> connector) {
        try {
            return connector
                    .get()
                    .filter(reader -> !reader.reported().hasStopped())
                    .map(reader -> "\nConnector " + reader.name() + " was resumed during the recovery. "
                            + SlotPreconditions.howToStop(reader))
                    .orElse("");
        } catch (OperationException unreachable) {
            return "\nThe connector's state is unknown: " + unreachable.getMessage();
        }
    }
}
