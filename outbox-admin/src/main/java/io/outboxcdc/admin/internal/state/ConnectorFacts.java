package io.outboxcdc.admin.internal.state;

import io.outboxcdc.admin.check.Facts;
import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.model.Pipeline;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One connector as its Connect cluster shows it.
 *
 * @param version of its plugin; empty text when the worker does not tell, before Kafka Connect 4.1
 * @param state RUNNING, PAUSED, STOPPED, FAILED, UNASSIGNED or RESTARTING
 * @param config the connector's settings; never shown, since secrets may be in them
 * @param offset the position that Connect has stored; empty when it has none
 */
public record ConnectorFacts(
        String name,
        String version,
        String state,
        List<Task> tasks,
        Map<String, String> config,
        Reading<Optional<StoredOffset>> offset) {

    /**
     * One of its tasks.
     *
     * @param failure why it failed, when it did
     */
    public record Task(int id, String state, Optional<TaskFailure> failure) {}

    /**
     * The slot that it reads, when that is not {@code expected}. What a config provider fills in is not known here.
     */
    public Optional<String> slotBeside(String expected) {
        return Pipeline.of(config).slot().filter(name -> !name.equals(expected));
    }

    /** The database that it reads, as it calls it. */
    public String database() {
        return Pipeline.of(config).database();
    }

    /** The pipeline of a slot: this connector's, unless it reads another slot. */
    public Pipeline pipelineOf(ExpectedSlot slot) {
        return slotBeside(slot.slot()).isPresent()
                ? slot.assumedPipeline()
                : Pipeline.of(config).assuming(slot.slot(), slot.publication());
    }

    public Facts.Connector forChecks() {
        return new Facts.Connector(
                name,
                state,
                version,
                Pipeline.of(config),
                offset.value().flatMap(stored -> stored).flatMap(StoredOffset::deliveryGuard));
    }

    /** Whether the connector and at least one task say that they run. */
    public boolean saysRunning() {
        return state.equals("RUNNING")
                && tasks.stream().anyMatch(task -> task.state().equals("RUNNING"));
    }

    public Optional<Divergence> divergence() {
        return offset.value().flatMap(stored -> stored).flatMap(StoredOffset::divergence);
    }

    /** The tasks that failed. */
    public List<Task> failedTasks() {
        return tasks.stream().filter(task -> task.state().equals("FAILED")).toList();
    }

    /** Why the first of them failed; empty when none did, or none says why. */
    public Optional<TaskFailure> firstFailure() {
        return failedTasks().stream().flatMap(task -> task.failure().stream()).findFirst();
    }

    @Override
    public String toString() {
        return "connector " + name + " " + state + " " + tasks;
    }
}
