package io.outboxcdc.pipeline.connect;

import com.fasterxml.jackson.databind.JsonNode;
import dev.failsafe.Failsafe;
import dev.failsafe.RetryPolicy;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

import static io.outboxcdc.pipeline.connect.RunState.FAILED;
import static io.outboxcdc.pipeline.connect.RunState.PAUSED;
import static io.outboxcdc.pipeline.connect.RunState.RESTARTING;
import static io.outboxcdc.pipeline.connect.RunState.RUNNING;
import static io.outboxcdc.pipeline.connect.RunState.STOPPED;
import static io.outboxcdc.pipeline.connect.RunState.UNASSIGNED;
import static io.outboxcdc.pipeline.connect.RunState.UNKNOWN;

/**
 * The states that Connect reports for a connector and its tasks. During a configuration update, a rebalance or a worker's restart,
 * even a stopped or paused connector is reported as unassigned, and the REST API does not show the state to which it will return.
 */
public record ReportedState(RunState connector, List<RunState> tasks) {
    public static final ReportedState ABSENT = new ReportedState(UNKNOWN, List.of());

    /** Why a command refuses a connector whose state {@linkplain #mayHideStop may hide a stop}. */
    public static final String NO_WORKER =
            "the connector is not assigned to a worker, so Connect does not show whether it was stopped."
                    + " Check the workers, and retry after their rebalance.";

    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    public static ReportedState of(JsonNode status) {
        return new ReportedState(
                RunState.of(status.path("connector")),
                status.path("tasks").valueStream().map(RunState::of).toList());
    }

    public static ReportedState of(String connector, List<String> tasks) {
        return new ReportedState(
                RunState.of(connector), tasks.stream().map(RunState::of).toList());
    }

    /** Repeats a reading while its state is transient. Returns the last one if the state does not settle in time. */
    public static <T> T readSettled(Supplier<T> reader, Function<T, ReportedState> state) {
        RetryPolicy<T> whileTransient = RetryPolicy.<T>builder()
                .handleResultIf(reading -> state.apply(reading).isTransient())
                .abortOn(Exception.class)
                .withDelay(POLL_INTERVAL)
                .withMaxRetries(-1)
                .withMaxDuration(SETTLE_TIMEOUT)
                .build();
        return Failsafe.with(whileTransient).get(reader::get);
    }

    /** Whether the connector has tasks, and it and all of them run. Connect says so for a while after a task has died. */
    public boolean isRunning() {
        return connector == RUNNING && !tasks.isEmpty() && tasks.stream().allMatch(RUNNING::equals);
    }

    /** Whether a task runs and is meant to. It delivers events even while its connector has failed or has no worker. */
    public boolean taskRuns() {
        return !isHalted() && tasks.contains(RUNNING);
    }

    /** Whether an operator has paused or stopped the connector. Only a resume may undo that, whatever the tasks' states. */
    public boolean isHalted() {
        return connector == PAUSED || connector == STOPPED;
    }

    /** Whether the connector or a task has failed. A failed task stays failed when its connector is paused. */
    public boolean hasFailed() {
        return connector == FAILED || tasks.contains(FAILED);
    }

    /** Whether a pause has reached everything that has not failed. */
    public boolean hasPaused() {
        return (connector == PAUSED || connector == FAILED)
                && tasks.stream().allMatch(task -> task == PAUSED || task == FAILED);
    }

    /** Whether Connect has yet to assign it or a task to a worker. A worker that has left can leave its task's status RUNNING. */
    public boolean awaitsWorker() {
        return !tasks.contains(FAILED) && (connector == UNASSIGNED || tasks.contains(UNASSIGNED));
    }

    /** Whether the connector has no worker, and either no tasks, as after a stop, or only paused ones. */
    public boolean mayHideStop() {
        return isTransient() && tasks.stream().allMatch(PAUSED::equals);
    }

    /** The state in one word: the connector's, unless anything has failed. */
    public RunState summary() {
        return hasFailed() ? FAILED : connector;
    }

    @Override
    public String toString() {
        return "connector " + connector + ", tasks " + tasks;
    }

    private boolean isTransient() {
        return (connector == UNASSIGNED || connector == RESTARTING) && !taskRuns();
    }
}
