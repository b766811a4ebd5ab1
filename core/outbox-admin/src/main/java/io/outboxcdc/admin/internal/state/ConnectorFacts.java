package io.outboxcdc.admin.internal.state;

import io.outboxcdc.admin.check.Facts;
import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.sql.internal.task.Safeguard;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A connector as Connect reports it.
 *
 * @param version of its plugin; empty text before Connect 4.1
 * @param config may contain secrets
 */
public record ConnectorFacts(
        String name,
        String version,
        String state,
        List<Task> tasks,
        Map<String, String> config,
        Reading<Optional<StoredOffset>> offset) {

    public record Task(int id, String state, Optional<TaskFailure> failure) {}

    /** The connectors that a name stands for: that connector, then its shards. */
    public static List<ConnectorFacts> withShards(Map<String, ConnectorFacts> all, String name) {
        return new TreeMap<>(all)
                .values().stream()
                        .filter(found -> found.name.equals(name)
                                || Shard.of(found.name).base().equals(name))
                        .toList();
    }

    public Pipeline pipeline() {
        return Pipeline.of(config);
    }

    /** Empty if there is none, or it could not be read. */
    public Optional<StoredOffset> storedOffset() {
        return offset.value().flatMap(stored -> stored);
    }

    /** Its slot, if that is known to differ from {@code expected}. */
    public Optional<String> slotOtherThan(String expected) {
        return pipeline().slot().filter(name -> !name.equals(expected));
    }

    public String database() {
        return pipeline().database();
    }

    /** The pipeline of a slot: this connector's, unless it reads another slot. */
    public Pipeline pipelineOf(ExpectedSlot slot) {
        return slotOtherThan(slot.slot()).isPresent()
                ? slot.assumedPipeline()
                : pipeline().assuming(slot.slot(), slot.publication());
    }

    public Facts.Connector forChecks() {
        return new Facts.Connector(
                name,
                state,
                version,
                pipeline(),
                storedOffset().flatMap(StoredOffset::deliveryGuard),
                storedOffset().stream()
                        .flatMap(stored -> stored.safeguardsOff().stream())
                        .map(Safeguard::name)
                        .collect(Collectors.toSet()),
                lacksKeepalives());
    }

    /** Whether the connector and at least one task are RUNNING. */
    public boolean saysRunning() {
        return state.equals("RUNNING")
                && tasks.stream().anyMatch(task -> task.state().equals("RUNNING"));
    }

    /** Whether it confirms WAL only when an event is written. */
    public boolean lacksHeartbeats() {
        return lacksHeartbeats(pipeline(), followsKeepalives());
    }

    /** Assumes a current plugin. */
    public static boolean lacksHeartbeats(Pipeline pipeline) {
        return lacksHeartbeats(pipeline, pipeline.usesOutboxConnector());
    }

    private static boolean lacksHeartbeats(Pipeline pipeline, boolean followsKeepalives) {
        return !pipeline.sendsHeartbeats()
                || (!followsKeepalives
                        && pipeline.settings().text("heartbeat.action.query").isEmpty());
    }

    /** Whether its heartbeats confirm WAL without any message in the slot. */
    public boolean followsKeepalives() {
        return pipeline().usesOutboxConnector() && !lacksKeepalives();
    }

    private boolean lacksKeepalives() {
        return storedOffset()
                .filter(stored -> stored.worker().lacksKeepalives())
                .isPresent();
    }

    public Optional<Divergence> divergence() {
        return storedOffset().flatMap(StoredOffset::divergence);
    }

    public List<Task> failedTasks() {
        return tasks.stream().filter(task -> task.state().equals("FAILED")).toList();
    }

    public Optional<TaskFailure> firstFailure() {
        return failedTasks().stream().flatMap(task -> task.failure().stream()).findFirst();
    }

    @Override
    public String toString() {
        return "connector " + name + " " + state + " " + tasks;
    }
}
