package io.outboxcdc.monitor.core;

import io.outboxcdc.admin.connect.TaskFailure;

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
        return Optional.of(config.getOrDefault("slot.name", "debezium"))
                .filter(name -> !name.equals(expected) && !name.contains("${"));
    }

    /** The database that it reads, as it calls it. */
    public String database() {
        return config.getOrDefault("database.hostname", "") + ":" + config.getOrDefault("database.port", "5432") + "/"
                + config.getOrDefault("database.dbname", "");
    }

    /** The publication of a slot that it reads; empty when it reads another slot, or that is not known here. */
    public Optional<String> publicationOf(ExpectedSlot slot) {
        // Other plugins than this one read no publication, and without the setting it is another one.
        return Optional.of(config.getOrDefault("publication.name", "dbz_publication"))
                .filter(name -> "pgoutput".equals(config.get("plugin.name"))
                        && !name.contains("${")
                        && slotBeside(slot.slot()).isEmpty());
    }

    /** The setting of its own that keeps the slot's outbox out of Kafka. */
    public Optional<SettingFinding> leavesOut(ExpectedSlot slot) {
        return slotBeside(slot.slot()).isPresent() ? Optional.empty() : CaptureRules.ofOutbox(config, slot.table());
    }

    /** Whether the connector and at least one task say that they run. */
    public boolean saysRunning() {
        return state.equals("RUNNING")
                && tasks.stream().anyMatch(task -> task.state().equals("RUNNING"));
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
