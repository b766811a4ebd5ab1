package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.recovery.RecoveryFacts.ConnectorStatus;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.operations.slot.SlotPreconditions;
import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.sql.internal.task.ListPosition;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Follows the task that a recovery has resumed. */
public final class ResumedTask {
    private static final Duration TASK_START = Duration.ofSeconds(70);
    private static final Duration PAUSE = Duration.ofMillis(250);
    /** Reading an offset makes the worker open Kafka clients, which slows down its task. */
    private static final Duration OFFSET_INTERVAL = Duration.ofSeconds(3);

    private enum Start {
        PENDING,
        READING,
        STOPPED_AGAIN
    }

    private final RecoveryPlanner planner;
    private final SlotConnector connector;
    private final SlotDatabase database;
    private final String slot;

    public ResumedTask(RecoveryPlanner planner) throws SQLException {
        this.planner = planner;
        this.connector = planner.target().connector();
        this.database = planner.target().database(planner.connection());
        this.slot = planner.target().slot();
    }

    /** Returns whether the task has started to read the slot, and fails with the cause if the task fails. */
    public boolean awaitStart() throws SQLException, InterruptedException {
        AtomicBoolean resumed = new AtomicBoolean();
        return Poll.until(() -> readStart(resumed), start -> start != Start.PENDING, TASK_START, PAUSE)
                == Start.READING;
    }

    private Start readStart(AtomicBoolean resumed) throws SQLException {
        ReportedState status = connector.status();
        // A resume is asynchronous, so the first readings may still show our own stop.
        if (!status.mayBeStopped()) {
            resumed.set(true);
        } else if (resumed.get() && status.isHalted()) {
            return Start.STOPPED_AGAIN;
        }
        requireNotFailed(status);
        return status.taskRuns() && database.hasReader() ? Start.READING : Start.PENDING;
    }

    /** What to do if something else has stopped the connector again. Call it after {@link #awaitStart}. */
    public Optional<String> undoneResume() {
        return connector.status().isHalted()
                ? Optional.of("The repair is complete, but connector " + connector.name()
                        + " was stopped or paused again. " + SlotPreconditions.RECONCILIATION
                        + " Resume the connector, on Strimzi with spec.state: running, and run outboxctl verify.")
                : Optional.empty();
    }

    /** Shows the task's progress through its list, for as long as it makes any. */
    public void awaitList() throws SQLException, InterruptedException {
        Duration patience = planner.target().scope().grace();
        long published = -1;
        long progressedAt = System.nanoTime();
        while (database.unfinishedList().isPresent()) {
            ReportedState status = connector.status();
            requireNotFailed(status);
            ListPosition position = connector.listPosition().orElse(null);
            if (position == null || position.isFinished()) {
                return;
            }
            if (position.published() != published) {
                published = position.published();

                progressedAt = System.nanoTime();
            }
            // Twice the wait, whose default equals the interval at which an at-least-once worker stores offsets.
            if (status.isHalted() || System.nanoTime() - progressedAt > 2 * patience.toNanos()) {
                return;
            }

            planner.progress().say(describe(position));
            Poll.until(this::hasUnfinishedList, unfinished -> !unfinished, OFFSET_INTERVAL, PAUSE);
        }
    }

    private static String describe(ListPosition position) {
        return String.format(Locale.ROOT, "%,d of %,d events published", position.delivered(), position.events())
                + (position.published() == 0 ? "; the count moves when the worker stores its offset" : "");
    }

    public boolean hasUnfinishedList() throws SQLException {
        return database.unfinishedList().isPresent();
    }

    /** What Kafka has of the latest list. Pass the number of its events, or 0 if another command wrote it. */
    public ListOutcome listOutcome(long listed) {
        return ListOutcome.of(connector.listPosition(), listed);
    }

    private void requireNotFailed(ReportedState status) {
        if (ConnectorStatus.of(status) == ConnectorStatus.FAILED) {
            throw new OperationException("Slot " + slot + " was kept, but the task of connector " + connector.name()
                    + " fails: " + status.failure().map(TaskFailure::cause).orElse("no cause is given")
                    + "\nFix that, then rerun the command.");
        }
    }
}
