package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.connect.ConnectRestException;
import io.outboxcdc.admin.internal.read.WorkerAnswer.Demand;
import io.outboxcdc.admin.internal.state.StoredOffset;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.operations.ProgressLog;
import io.outboxcdc.operations.listing.ListWriter;
import io.outboxcdc.operations.slot.RecoveryPlan.Action;
import io.outboxcdc.sql.internal.task.ListPosition;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Applies a {@link RecoveryPlan}. The caller holds the target's lock. The replay stays pending until the last change, so after an
 * interruption a new plan covers what is left.
 */
public final class SlotRecovery {
    /** Covers the default {@code wal_sender_timeout}, after which the server disconnects a dead client. */
    private static final Duration SLOT_RELEASE = Duration.ofSeconds(70);

    private static final Duration SLOT_CREATION = Duration.ofMinutes(15);
    private static final long POLL_MILLIS = 250;
    private static final String DUPLICATE_OBJECT = "42710";

    private final RecoveryPlanner planner;
    private final SlotConnector connector;
    private final SlotDatabase database;
    private final String slot;
    private final Consumer<String> progress;
    private long deleted;

    public SlotRecovery(RecoveryPlanner planner, Consumer<String> progress) throws SQLException {
        this.planner = planner;
        this.connector = planner.target().connector();
        this.database = planner.target().database(planner.connection());
        this.slot = planner.target().slot();
        this.progress = progress.andThen(planner.progress()::shown);
    }

    /** Applies the plan and resumes the connector. Returns the replay, if there was one. */
    public Optional<SlotReplay.Result> apply(RecoveryPlanner.Planned planned)
            throws SQLException, InterruptedException {
        RecoveryPlan plan = planned.plan();
        SlotChange.refuse(slot, plan.refusals());
        connector.confirmation().run();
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
            StoredHoldSteps.commit(planner.connection(), planner.target());
            try (ProgressLog.Reminder unused = planner.progress().remind()) {
                result = Optional.of(replay(planner.replan(planned)));
            }
        } else if (plan.action() == Action.RESTART) {
            // Unlike a restart, stopping and resuming clears the old failure, so the next one is known to be new.
            connector.client().stop(connector.name());
        }
        if (plan.action().replays() || planner.foundAllRows()) {
            database.markCompared(progress);
        }
        progress.accept("Resuming connector " + connector.name() + ".");
        connector.client().resume(connector.name());
        database.clearUnattendedStop();
        plan.omission().ifPresent(warning -> progress.accept("warning: " + warning));
        return result;
    }

    /** Stops the connector, so that a new plan can read its slot. */
    public void stopToDecide() throws SQLException, InterruptedException {
        connector.confirmation().run();
        stopConnector();
    }

    /** Records that a plan with nothing to do has found every event. */
    public void recordComparison() {
        if (planner.foundAllRows()) {
            database.markCompared(progress);
        }
    }

    /** The missing events that {@link #apply} found deleted. The task counts those that are deleted from a new list. */
    public long deleted() {
        return deleted;
    }

    private SlotReplay.Result replay(RecoveryPlanner.Planned planned) throws SQLException, InterruptedException {
        RecoveryPlan plan = planned.plan();
        keepStopped(planned);
        SlotChange.refuse(slot, plan.refusalsOnceStarted());
        deleted = planned.deletedFromList();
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

    private SlotReplay.Result list(RecoveryPlanner.Planned planned, Loss loss, OffsetHistory history)
            throws SQLException, InterruptedException {
        String publication = planned.context().publication().orElseThrow();
        SlotListing listing = new SlotListing(
                planned.replay().orElseThrow().missing(planned.plan().options().start()), planner.progress());
        NewSlot created;
        ListPosition start;
        try (Connection replication =
                RecoverySession.openReplication(planner.target().address(), SLOT_CREATION)) {
            progress.accept("Listing the missing events.");
            ListWriter list = listing.begin(publication);
            SlotContext now = awaitIdleSlot(planned);
            progress.accept("Recreating the slot.");
            database.log(new SlotOperation.Recreate(Optional.empty()), now, loss);
            created = database.recreate(replication, now, loss);
            progress.accept("Completing the list with the events that precede the new slot.");
            start = listing.complete(list, created, publication, progress);
        } catch (SQLException e) {
            throw SlotChange.incomplete(slot, e, () -> Optional.of(connector.read()));
        }
        String step = "Replacing the connector's offsets. The list has " + Words.count(start.events(), "event") + ".";
        Map<String, Object> offset = history.carriedTo(
                created.offsetAt(start), planner.target().scope().tables().pipeline(), planned.plan());
        if (start.isFinished()) {
            // Without a registration, only the offset records that all earlier rows are accounted for.
            boolean registers = !database.registry().outboxes().isEmpty();
            changeOffsets(
                    planned, step, registers ? () -> deleteOffsets(history) : () -> connector.replaceOffsets(offset));
            database.register(publication);
        } else {
            changeOffsets(planned, step, () -> connector.replaceOffsets(offset));
            database.registerAfterList(publication);
        }
        return new SlotReplay.Result(start.events(), listing.duplicates(), Optional.of(created.start()));
    }

    private SlotReplay.Result reinsert(RecoveryPlanner.Planned planned, Loss loss, OffsetHistory history)
            throws SQLException, InterruptedException {
        String publication = planned.context().publication().orElseThrow();
        if (planned.plan().action() == Action.RECREATE) {
            recreateSlot(planned, loss);
        } else {
            database.log("replay", planned.context(), Optional.empty(), loss);
        }
        SlotReplay.Result result;
        try {
            result = planned.replay()
                    .orElseThrow()
                    .perform(
                            planned.plan().options().start(),
                            publication,
                            planner.target().address(),
                            progress);
        } catch (SQLException e) {
            throw SlotChange.incomplete(slot, e, () -> Optional.of(connector.read()));
        }
        deleted += planned.replay()
                .orElseThrow()
                .missing(planned.plan().options().start())
                .countDeleted();
        progress.accept(result.summary());
        changeOffsets(planned, "Deleting the connector's offsets.", () -> deleteOffsets(history));
        database.register(publication);
        return result;
    }

    /** Keeps the report of a restore, in an offset without a position. Debezium's class could not read that. */
    private void deleteOffsets(OffsetHistory history) {
        Map<String, Object> labels = history.divergenceLabels();
        if (labels.isEmpty() || !connector.pipeline().usesOutboxConnector()) {
            connector.client().deleteOffsets(connector.name());
        } else {
            connector.replaceOffsets(labels);
        }
    }

    private void changeOffsets(RecoveryPlanner.Planned planned, String step, Runnable change)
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
            requireStopped(connector.read());
            throw e;
        }
    }

    /**
     * Stops the connector again if it was resumed, since Strimzi could otherwise interrupt every attempt of a long unattended
     * recovery. A task that has failed on its old offset has delivered nothing, so the plan still holds.
     */
    private void keepStopped(RecoveryPlanner.Planned planned) throws SQLException, InterruptedException {
        SlotContext.Connector now = connector.read();
        Optional<StoredOffset> offset = planned.context().connector().flatMap(SlotContext.Connector::offset);
        if (!now.isStopped()
                && planned.plan().options().unattended()
                && offset.isPresent()
                && connector.stopsAtGaps()) {
            stopConnector();
            if (connector.read().offset().equals(offset)) {
                return;
            }
        }
        requireStopped(now);
    }

    private static void requireStopped(SlotContext.Connector reader) {
        if (!reader.isStopped()) {
            throw new OperationException("Connector " + reader.name() + " was resumed during the recovery. "
                    + SlotPreconditions.howToStop(reader) + " Then rerun the command.");
        }
    }

    private SlotContext awaitIdleSlot(RecoveryPlanner.Planned planned) throws SQLException, InterruptedException {
        OpenTransactions.await(planner.connection(), slot, progress);
        keepStopped(planned);
        SlotContext now = database.read(Optional.of(connector.read()));
        SlotChange.refuse(slot, SlotPreconditions.unlessIdle(slot, now));
        return now;
    }

    private void recreateSlot(RecoveryPlanner.Planned planned, Loss loss) throws SQLException, InterruptedException {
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
        long deadline = System.nanoTime() + SLOT_RELEASE.toNanos();
        while (true) {
            List<String> problems = SlotPreconditions.unlessIdle(slot, database.read(Optional.of(connector.read())));
            if (problems.isEmpty()) {
                return;
            }
            if (System.nanoTime() > deadline) {
                SlotChange.refuse(slot, problems);
            }
            Thread.sleep(POLL_MILLIS);
        }
    }
}
