package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.catalog.ReplicationSlot;
import io.outboxcdc.admin.connect.ConnectRestException;
import io.outboxcdc.admin.internal.state.StoredOffset;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.operations.slot.RecoveryFacts.ConnectorStatus;
import io.outboxcdc.operations.slot.RecoveryPlan.Action;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Applies a {@link RecoveryPlan}. The caller holds the target's lock. The replay stays pending until the last change, so after an
 * interruption a new plan covers what is left.
 */
public final class SlotRecovery {
    /** Covers the default {@code wal_sender_timeout}, after which the server disconnects a dead client. */
    private static final Duration SLOT_RELEASE = Duration.ofSeconds(70);

    private static final Duration TASK_START = Duration.ofSeconds(70);
    private static final long POLL_MILLIS = 250;
    private static final String DUPLICATE_OBJECT = "42710";

    private final RecoveryPlanner planner;
    private final SlotConnector connector;
    private final SlotDatabase database;
    private final String slot;
    private final Consumer<String> progress;

    public SlotRecovery(RecoveryPlanner planner, Consumer<String> progress) throws SQLException {
        this.planner = planner;
        this.connector = planner.target().connector();
        this.database = planner.target().database(planner.connection());
        this.slot = planner.target().slot();
        this.progress = progress;
    }

    /** Applies the plan and resumes the connector. Returns the replay, if there was one. */
    public Optional<SlotReplay.Result> apply(RecoveryPlan plan) throws SQLException, InterruptedException {
        SlotChange.refuse(slot, plan.refusals());
        Optional<SlotReplay.Result> result = Optional.empty();
        if (plan.action().replays()) {
            // From here on retention deletes nothing.
            database.registry().markReplayPending();
            if (plan.options().unattended()) {
                database.recordUnattendedStop(true);
            }
            stopConnector();
            if (connector.pipeline().takesSnapshot()) {
                progress.accept("Setting snapshot.mode=no_data. Make the same change in the connector's file.");
                connector.disableSnapshot();
            }
            HeldRows.commitStoredSteps(planner.connection(), planner.target());
            result = Optional.of(replay(planner.replan()));
        } else if (plan.action() == Action.RESTART) {
            // Unlike a restart, stopping and resuming clears the old failure, so the next one is known to be new.
            connector.client().stop(connector.name());
        }
        progress.accept("Resuming connector " + connector.name() + ".");
        connector.client().resume(connector.name());
        database.recordUnattendedStop(false);
        return result;
    }

    /** Returns whether the task has started to read the slot, and fails with the cause if the task fails. */
    public boolean awaitTask() throws SQLException, InterruptedException {
        long deadline = System.nanoTime() + TASK_START.toNanos();
        boolean resumed = false;
        while (System.nanoTime() < deadline) {
            SlotConnector.Status status = connector.status();
            // A resume is asynchronous, so the first readings may still show our own stop.
            if (status.state() != ConnectorStatus.STOPPED) {
                resumed = true;
            } else if (resumed) {
                return false;
            }
            if (status.state() == ConnectorStatus.FAILED) {
                throw new OperationException("Slot " + slot + " was kept, but the task of connector " + connector.name()
                        + " fails: " + status.failure().replaceAll("\\R", " ") + "\nFix that, then rerun the command.");
            }
            if (status.taskRuns()
                    && database.read(Optional.empty())
                            .slot()
                            .flatMap(ReplicationSlot::activePid)
                            .isPresent()) {
                return true;
            }
            Thread.sleep(POLL_MILLIS);
        }
        return false;
    }

    /** What to do if something else has stopped the connector again. Call it after {@link #awaitTask}. */
    public Optional<String> undoneResume() {
        return connector.status().state() == ConnectorStatus.STOPPED
                ? Optional.of("The repair is complete, but connector " + connector.name()
                        + " was stopped or paused again. " + SlotPreconditions.RECONCILIATION
                        + " Resume the connector, on Strimzi with spec.state: running, and run outboxctl verify.")
                : Optional.empty();
    }

    private SlotReplay.Result replay(RecoveryPlanner.Planned planned) throws SQLException, InterruptedException {
        RecoveryPlan plan = planned.plan();
        keepStopped(planned);
        SlotChange.refuse(slot, plan.refusalsOnceStarted());
        Loss loss =
                plan.losses().isEmpty() ? Loss.NONE : new Loss(0, Optional.empty(), String.join("; ", plan.losses()));
        String publication = planned.context().publication().orElseThrow();
        if (plan.action() == Action.RECREATE) {
            recreateSlot(planned.context(), loss);
        } else {
            database.log("replay", planned.context(), Optional.empty(), loss);
        }
        SlotReplay.Result result;
        try {
            result = planned.replay()
                    .orElseThrow()
                    .perform(
                            plan.options().start(),
                            publication,
                            planner.target().address(),
                            progress);
        } catch (SQLException e) {
            throw SlotChange.incomplete(slot, e, () -> Optional.of(connector.read()));
        }
        progress.accept(result.summary());
        // Until now, the old offset has kept a resumed task from reading past the gap.
        keepStopped(planned);
        progress.accept("Deleting the connector's offsets.");
        try {
            connector.client().deleteOffsets(connector.name());
        } catch (ConnectRestException e) {
            requireStopped(connector.read());
            throw e;
        }
        database.register(publication);
        return result;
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

    private void recreateSlot(SlotContext planned, Loss loss) throws SQLException, InterruptedException {
        OpenTransactions.await(planner.connection(), slot, progress);
        SlotContext now = database.read(Optional.of(connector.read()));
        SlotChange.refuse(slot, SlotPreconditions.unlessIdle(slot, now));
        // Patroni recreates a permanent slot by itself, and any usable slot can carry the replay.
        if (now.slot().filter(each -> !each.lost()).isPresent() && !now.slot().equals(planned.slot())) {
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
