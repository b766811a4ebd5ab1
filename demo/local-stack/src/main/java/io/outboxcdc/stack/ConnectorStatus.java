package io.outboxcdc.stack;

import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.TaskFailure;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A connector's status in Connect. It stays {@code RUNNING} for a while after a task, or the whole worker, has died.
 *
 * @param state such as {@code RUNNING} or {@code FAILED}
 * @param trace the stack trace of a failure, else empty
 */
public record ConnectorStatus(String name, String state, String worker, String trace, List<Task> tasks) {

    /** Copies the tasks. */
    public ConnectorStatus {
        tasks = List.copyOf(tasks);
    }

    /** The status of one task. The fields have the same meaning as the connector's. */
    public record Task(int id, String state, String worker, String trace) {}

    /** Whether the connector is {@code RUNNING} and has at least one task, and all its tasks are running too. */
    public boolean isRunning() {
        return reported().isRunning();
    }

    /** Whether the connector or one of its tasks is {@code FAILED}. Connect does not restart either by itself. */
    public boolean hasFailed() {
        return reported().hasFailed();
    }

    /**
     * Lets a caller stop waiting for events, because a failed task does not recover by itself.
     *
     * @throws StackException when the connector or a task has failed; the message has the redacted causes
     */
    public void throwIfFailed() {
        if (hasFailed()) {
            throw new StackException(failure("Connector " + name, state, trace)
                    + tasks.stream()
                            .map(task -> failure(
                                    "Task %d of connector %s".formatted(task.id(), name), task.state(), task.trace()))
                            .collect(Collectors.joining()));
        }
    }

    String states() {
        return "connector " + state + (tasks.isEmpty() ? ", no task" : "")
                + tasks.stream()
                        .map(task -> ", task " + task.id() + " " + task.state())
                        .collect(Collectors.joining());
    }

    private ReportedState reported() {
        return ReportedState.of(state, tasks.stream().map(Task::state).toList());
    }

    private static String failure(String subject, String state, String trace) {
        if (RunState.of(state) != RunState.FAILED) {
            return "";
        }
        String cause = TaskFailure.of(trace).map(TaskFailure::cause).orElse("no stack trace was given");
        return "%s failed: %s%n%s"
                .formatted(
                        subject,
                        cause,
                        String.join("\nCaused by: ", TaskFailure.causes(trace)).indent(2));
    }
}
