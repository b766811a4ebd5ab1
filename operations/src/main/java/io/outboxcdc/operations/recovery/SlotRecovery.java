package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.recovery.RecoveryPlan.Action;
import io.outboxcdc.operations.recovery.RecoveryPlanner.Planned;
import io.outboxcdc.operations.slot.Loss;
import io.outboxcdc.operations.slot.NewSlot;
import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.operations.slot.SlotPreconditions;
import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.connect.WorkerAnswer.Demand;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.OffsetKey;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Applies a {@link RecoveryPlan}: stops the connector, replays the events that Kafka lacks, resets the offset, and resumes.
 *
 * <p>A replay either <em>lists</em> the missing rows, so that the connector's task reads and publishes them before it streams from a new
 * slot, or <em>reinserts</em> them, so that the slot delivers them. The replay is marked as pending first, and registering the slot
 * clears that mark last. After an interruption, a new plan therefore covers what is left.
 *
 * <p>One thread calls it, while holding the target's lock.
 */
public final class SlotRecovery {
    /** Covers the default {@code wal_sender_timeout}, after which the server disconnects a dead client. */
    private static final Duration SLOT_RELEASE = Duration.ofSeconds(70);

    private static final Duration SLOT_CREATION = Duration.ofMinutes(15);
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final String DUPLICATE_OBJECT = "42710";

    private final RecoveryPlanner planner;
    private final SlotConnector connector;
    private final SlotDatabase database;
    private final String slot;
    private final Consumer<String> progress;
    private long deletedFromEarlierList;
    private long deletedBeforeReinsertion;

    public SlotRecovery(RecoveryPlanner planner, Consumer<String> progress) throws SQLException {
        this.planner = planner;
        this.connector = planner.target().connector();
        this.database = planner.target().database(planner.connection());
        this.slot = planner.target().slot();
        this.progress = progress.andThen(planner.progress()::shown);
    }

    /** Applies the plan and resumes the connector. Returns the replay, if there was one. */
    public Optional<SlotReplay.Result> apply(Planned planned) throws SQLException, InterruptedException {
        RecoveryPlan plan = planned.plan();
        SlotChange.refuse(slot, plan.refusals());
        connector.guard().requireChangeAllowed();
        Optional<SlotReplay.Result> result = Optional.empty();
        if (plan.action().replays()) {
            // From here on retention deletes nothing.
            database.registry().markReplayPending();
            if (plan.options().unattended()) {
                database.recordUnattendedStop(planner.target().scope().tables());
            }
            stopConnector();
            if (connector.pipeline().takesSnapshot()) {
                progress.accept("Setting snapshot.mode=no_data. Make the same change in the connector's file.");
                connector.disableSnapshot();
            }
            // The old offset tells which changes to held aggregates are final, so record that before it is replaced.
            StoredHoldSteps.commit(planner.connection(), planner.target());
            try (ProgressLog.Reminder _ = planner.progress().remind()) {
                result = Optional.of(replay(planner.replan(planned)));
            }
        } else if (plan.action() == Action.RESTART) {
            // Unlike a restart, stopping and resuming clears the old failure, so the next one is known to be new.
            connector.client().stop(connector.name());
        }
        if (plan.action().replays() || planner.foundAllRows()) {
            database.markCompared(planner.plannedBefore(), progress);
        }
        progress.accept("Resuming connector " + connector.name() + ".");
        connector.client().resume(connector.name());
        database.clearUnattendedStop();
        plan.omission().ifPresent(warning -> progress.accept("warning: " + warning));
        return result;
    }

    /** Stops the connector, so that a new plan can read its slot. */
    public void stopToDecide() throws SQLException, InterruptedException {
        connector.guard().requireChangeAllowed();
        stopConnector();
    }

    /** Records that a plan with nothing to do has found every event. */
    public void recordComparison() {
        if (planner.foundAllRows()) {
            database.markCompared(planner.plannedBefore(), progress);
        }
    }

    /** How many missing events {@link #apply} has found without a row. It excludes the rows of a new list, which the task counts. */
    public long deleted() {
        return deletedFromEarlierList + deletedBeforeReinsertion;
    }

    private SlotReplay.Result replay(Planned planned) throws SQLException, InterruptedException {
        RecoveryPlan plan = planned.plan();
        keepStopped(planned);
        SlotChange.refuse(slot, plan.refusalsOnceStarted());
        deletedFromEarlierList = planned.deletedFromList();
        List<String> losses = new ArrayList<>(plan.losses());
        if (plan.skipsUncertainRows()) {
            losses.add("rows whose records Kafka may have removed are skipped");
        }
        Loss loss = losses.isEmpty() ? Loss.NONE : new Loss(0, Optional.empty(), String.join("; ", losses));
        // Read it before the replay's own WAL can pass the offset.
        OffsetHistory history = OffsetHistory.read(planner.target());
        history.lost()
                .ifPresent(wal -> progress.accept(wal.finding(connector.name()).toString()));
        return plan.lists() ? list(planned, loss, history) : reinsert(planned, loss, history);
    }

    private SlotReplay.Result list(Planned planned, Loss loss, OffsetHistory history)
            throws SQLException, InterruptedException {
        String publication = planned.context().publication().orElseThrow();
        SlotListing listing = new SlotListing(planned.replay().orElseThrow().missing(), planner.progress());
        NewSlot created;
        SlotListing.Completed list;
        try (Connection replication =
                RecoverySession.openReplication(planner.target().address(), SLOT_CREATION)) {
            progress.accept("Listing the missing events.");
            SlotListing.Draft draft = listing.begin(publication);
            SlotContext now = awaitIdleSlot(planned);
            progress.accept("Recreating the slot.");
            database.log(new SlotOperation.Recreate(Optional.empty()), now, loss);
            created = database.recreate(replication, now, loss);
            progress.accept("Completing the list with the events that precede the new slot.");
            list = listing.complete(draft, created, planner.target().address(), progress);
        } catch (SQLException e) {
            throw SlotChange.incomplete(slot, e, () -> Optional.of(connector.read()));
        }
        ListPosition start = list.start();
        String step = "Replacing the connector's offsets. The list has " + Words.count(start.events(), "event") + ".";
        Map<String, Object> offset = history.carriedTo(
                created.offsetAt(start), planner.target().scope().tables().pipeline(), planned.plan());
        boolean listIsEmpty = start.events() == 0;
        // An empty list needs no offset. But without a registry, only the offset shows that no earlier row is missing.
        if (listIsEmpty && !database.registry().outboxes().isEmpty()) {
            changeOffsets(planned, step, () -> clearOffsetPosition(history, true));
        } else {
            changeOffsets(planned, step, () -> connector.replaceOffsets(offset));
        }
        if (listIsEmpty) {
            database.register(publication);
        } else {
            database.registerAfterList(publication);
        }
        return new SlotReplay.Result(start.events(), list.duplicates(), Optional.of(created.start()));
    }

    private SlotReplay.Result reinsert(Planned planned, Loss loss, OffsetHistory history)
            throws SQLException, InterruptedException {
        String publication = planned.context().publication().orElseThrow();
        if (planned.plan().action() == Action.RECREATE) {
            recreateSlot(planned, loss);
        } else {
            database.log("replay", planned.context(), Optional.empty(), loss);
        }
        SlotReplay replay = planned.replay().orElseThrow();
        SlotReplay.Result result;
        try {
            result = replay.perform(publication, planner.target().address(), progress);
        } catch (SQLException e) {
            throw SlotChange.incomplete(slot, e, () -> Optional.of(connector.read()));
        }
        deletedBeforeReinsertion = replay.missing().countDeleted();
        progress.accept(result.summary());
        boolean registered = !database.registry().outboxes().isEmpty();
        changeOffsets(planned, "Deleting the connector's offsets.", () -> clearOffsetPosition(history, registered));
        database.register(publication);
        return result;
    }

    /**
     * Deletes the offset. If the database has lost delivered WAL, it leaves an offset with only the labels that report this
     * divergence, unless the connector has Debezium's class, which cannot read an offset without a position. Without a registry,
     * the task also needs a label, or it would take the older rows for skipped ones.
     */
    private void clearOffsetPosition(OffsetHistory history, boolean registered) {
        Map<String, Object> labels = history.divergenceLabels();
        if (!registered) {
            OffsetKey.SLOT.put(labels, slot);
        }
        if (labels.isEmpty() || !connector.pipeline().usesOutboxConnector()) {
            connector.client().deleteOffsets(connector.name());
        } else {
            connector.replaceOffsets(labels);
        }
    }

    private void changeOffsets(Planned planned, String step, Runnable change)
            throws SQLException, InterruptedException {
        // The connector's address may lead elsewhere by now.
        connector.veto(planner.connection(), Demand.NO_OTHER_SERVER).ifPresent(veto -> {
            throw new OperationException("The offset is unchanged, and the connector stays stopped: " + veto);
        });
        // Until now, the old offset has kept a resumed task from reading past the gap.
        keepStopped(planned);
        progress.accept(step);
        try {
            change.run();
        } catch (ConnectRestException e) {
            ConnectorFacts now = connector.read();
            throw now.reported().hasStopped() ? e : wasResumed(now);
        }
    }

    /**
     * Fails if the connector was resumed. An unattended recovery stops it again instead, since Strimzi could otherwise interrupt
     * every attempt. A task that has failed on its old offset has delivered nothing, so the plan holds if the offset is unchanged.
     */
    private void keepStopped(Planned planned) throws SQLException, InterruptedException {
        ConnectorFacts found = connector.read();
        if (found.reported().hasStopped()) {
            return;
        }
        Optional<ConnectorOffset> oldOffset = planned.context().connector().flatMap(ConnectorFacts::knownOffset);
        boolean mayStopAgain =
                planned.plan().options().unattended() && oldOffset.isPresent() && connector.stopsAtGaps();
        if (!mayStopAgain) {
            throw wasResumed(found);
        }
        stopConnector();
        if (!connector
                .read()
                .knownOffset()
                .map(ConnectorOffset::progress)
                .equals(oldOffset.map(ConnectorOffset::progress))) {
            throw wasResumed(found);
        }
    }

    private static OperationException wasResumed(ConnectorFacts reader) {
        return new OperationException("Connector " + reader.name() + " was resumed during the recovery. "
                + SlotPreconditions.howToStop(reader) + " Then rerun the command.");
    }

    private SlotContext awaitIdleSlot(Planned planned) throws SQLException, InterruptedException {
        OpenTransactions.await(planner.connection(), slot, progress);
        keepStopped(planned);
        SlotContext now = database.read(Optional.of(connector.read()));
        SlotChange.refuse(slot, SlotPreconditions.unlessIdle(slot, now));
        return now;
    }

    private void recreateSlot(Planned planned, Loss loss) throws SQLException, InterruptedException {
        SlotContext now = awaitIdleSlot(planned);
        // Patroni recreates a permanent slot by itself, and any usable slot can carry the replay.
        if (now.slot().filter(each -> !each.lost()).isPresent()
                && !now.slot().equals(planned.context().slot())) {
            database.log("replay", now, Optional.empty(), loss);
            return;
        }
        progress.accept("Recreating the slot.");
        SlotOperation recreate = new SlotOperation.Recreate(Optional.empty());
        database.log(recreate, now, loss);
        try {
            database.perform(recreate, now, loss);
        } catch (SQLException e) {
            if (!DUPLICATE_OBJECT.equals(e.getSQLState())) {
                throw e;
            }
        }
    }

    private void stopConnector() throws SQLException, InterruptedException {
        progress.accept("Stopping connector " + connector.name() + ".");
        connector.client().stop(connector.name());
        List<String> problems = Poll.until(
                () -> SlotPreconditions.unlessIdle(slot, database.read(Optional.of(connector.read()))),
                List::isEmpty,
                SLOT_RELEASE,
                PAUSE);
        SlotChange.refuse(slot, problems);
    }
}
