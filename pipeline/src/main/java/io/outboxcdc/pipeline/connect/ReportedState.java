package io.outboxcdc.pipeline.connect;

import com.fasterxml.jackson.databind.JsonNode;
import dev.failsafe.Failsafe;
import dev.failsafe.RetryPolicy;
import io.outboxcdc.pipeline.operation.OperationException;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import static io.outboxcdc.pipeline.connect.RunState.FAILED;
import static io.outboxcdc.pipeline.connect.RunState.PAUSED;
import static io.outboxcdc.pipeline.connect.RunState.RESTARTING;
import static io.outboxcdc.pipeline.connect.RunState.RUNNING;
import static io.outboxcdc.pipeline.connect.RunState.STOPPED;
import static io.outboxcdc.pipeline.connect.RunState.UNASSIGNED;
import static io.outboxcdc.pipeline.connect.RunState.UNKNOWN;

/**
 * The status that Connect reports for a connector and its tasks. During a configuration update, a rebalance or a worker's restart,
 * even a stopped or paused connector is reported as unassigned, and the REST API does not show the state to which it will return.
 *
 * @param trace the stack trace of the connector's own failure, or empty text. A trace may hold secrets, so print only its
 *     {@link TaskFailure}
 */
public record ReportedState(String name, RunState connector, String trace, List<Task> tasks) {

    public static final ReportedState ABSENT = new ReportedState("", UNKNOWN, "", List.of());

    /** The advice for a connector that {@linkplain #awaitsWorker awaits a worker}. */
    public static final String AWAIT_WORKER =
            "After a worker has left its group, as it does in a Kafka outage, Connect delays the assignment by up to"
                    + " scheduled.rebalance.max.delay.ms (5 minutes by default). Check that the workers run, and wait: a restart of the connector does not help."
                    + " To shorten the next wait, lower that setting on the workers.";

    /** The advice for a connector that {@linkplain #lacksTasks lacks tasks}. */
    public static final String CHECK_ADVERTISED =
            "Check that each worker can reach the others at their rest.advertised.host.name and rest.advertised.port."
                    + " Their logs name the address that fails, and a restart of the connector does not help.";

    /** Why a command refuses a connector whose state {@linkplain #mayHideStop may hide a stop}. */
    public static final String NO_WORKER =
            "the connector is not assigned to a worker, so Connect does not show whether it was stopped."
                    + " Check the workers, and retry after their rebalance.";

    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** {@code worker} is its host and port, and {@code failure} is parsed from {@code trace}. */
    public record Task(int id, RunState state, String worker, String trace, Optional<TaskFailure> failure) {

        static Task of(JsonNode task) {
            String trace = task.path("trace").asText("");
            String worker = task.path("worker_id").asText();
            return new Task(task.path("id").asInt(), RunState.of(task), worker, trace, TaskFailure.of(trace));
        }
    }

    public static ReportedState of(JsonNode status) {
        return new ReportedState(
                status.path("name").asText(),
                RunState.of(status.path("connector")),
                status.at("/connector/trace").asText(""),
                status.path("tasks").valueStream().map(Task::of).toList());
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
        return connector == RUNNING && !tasks.isEmpty() && taskStates().stream().allMatch(RUNNING::equals);
    }

    /** Whether a task runs and is meant to. It delivers events even while its connector has failed or has no worker. */
    public boolean taskRuns() {
        return !isHalted() && taskStates().contains(RUNNING);
    }

    /** Whether an operator has paused or stopped the connector. Only a resume may undo that, whatever the tasks' states. */
    public boolean isHalted() {
        return connector == PAUSED || connector == STOPPED;
    }

    /** Whether the connector or a task has failed. A failed task stays failed when its connector is paused. */
    public boolean hasFailed() {
        return connector == FAILED || taskStates().contains(FAILED);
    }

    /** Whether a pause has reached everything that has not failed. */
    public boolean hasPaused() {
        return (connector == PAUSED || connector == FAILED)
                && taskStates().stream().allMatch(task -> task == PAUSED || task == FAILED);
    }

    /** Whether Connect has yet to assign it or a task to a worker. A worker that has left can leave its task's status RUNNING. */
    public boolean awaitsWorker() {
        return !taskStates().contains(FAILED)
                && (connector == UNASSIGNED || taskStates().contains(UNASSIGNED));
    }

    /** Whether it runs without a task. That lasts while its worker cannot send the tasks' settings to the cluster's leader. */
    public boolean lacksTasks() {
        return connector == RUNNING && tasks.isEmpty();
    }

    /** Whether the connector has no worker, and either no tasks, as after a stop, or only paused ones. */
    public boolean mayHideStop() {
        return isTransient() && taskStates().stream().allMatch(PAUSED::equals);
    }

    /** The state in one word: the connector's, unless anything has failed. */
    public RunState summary() {
        return hasFailed() ? FAILED : connector;
    }

    /** Whether a stop has completed. */
    public boolean hasStopped() {
        return connector == STOPPED && tasks.isEmpty();
    }

    /** Whether it is halted, or may be so without showing it. */
    public boolean mayBeStopped() {
        return isHalted() || mayHideStop();
    }

    public List<Task> failedTasks() {
        return tasks.stream().filter(task -> task.state == FAILED).toList();
    }

    public Optional<TaskFailure> taskFailure() {
        return failedTasks().stream().flatMap(task -> task.failure.stream()).findFirst();
    }

    /** A task's failure, or else the connector's. Only the former can be evidence of a loss. */
    public Optional<TaskFailure> failure() {
        return taskFailure().or(() -> TaskFailure.of(trace));
    }

    /** Explains a state other than {@linkplain #isRunning running}, in a clause that begins with its subject. */
    public String whyNotRunning(String connectorName) {
        String subject = "connector " + connectorName;
        if (isHalted()) {
            return subject + " is " + connector;
        }
        if (taskRuns()) {
            return subject + " is " + connector + ", although its task runs";
        }
        if (!failedTasks().isEmpty()) {
            return failedTasks().stream()
                    .map(task -> "task " + task.id + " of " + subject + " has FAILED"
                            + task.failure.map(found -> ": " + found.cause()).orElse(""))
                    .collect(Collectors.joining("; "));
        }
        if (connector == FAILED) {
            return subject + " has FAILED";
        }
        if (lacksTasks()) {
            return subject + " is RUNNING and has no task, as when the workers cannot reach each other at their"
                    + " rest.advertised.host.name";
        }
        return subject + " is " + connector + " and has "
                + (tasks.isEmpty() ? "no task" : "no running task (" + describeTasks() + ")");
    }

    /** The states alone, such as {@code connector RUNNING, task 0 UNASSIGNED}. */
    public String states() {
        return "connector " + connector + ", " + (tasks.isEmpty() ? "no task" : describeTasks());
    }

    /** Ends a wait with the redacted causes of each failure, since Connect restarts nothing by itself. */
    public void throwIfFailed() {
        if (hasFailed()) {
            throw new OperationException((connector == FAILED ? causes("Connector " + name, trace) : "")
                    + failedTasks().stream()
                            .map(task -> causes("Task " + task.id + " of connector " + name, task.trace))
                            .collect(Collectors.joining()));
        }
    }

    private static String causes(String subject, String trace) {
        String root = TaskFailure.of(trace).map(TaskFailure::cause).orElse("no stack trace was given");
        String chain = String.join("\nCaused by: ", TaskFailure.causes(trace));
        return "%s failed: %s%n%s".formatted(subject, root, chain.indent(2));
    }

    private String describeTasks() {
        return tasks.stream().map(task -> "task " + task.id + " " + task.state).collect(Collectors.joining(", "));
    }

    private List<RunState> taskStates() {
        return tasks.stream().map(Task::state).toList();
    }

    private boolean isTransient() {
        return (connector == UNASSIGNED || connector == RESTARTING) && !taskRuns();
    }
}
