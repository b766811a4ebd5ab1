package io.outboxcdc.pipeline.connect.reader;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.offset.Divergence;
import io.outboxcdc.pipeline.connect.offset.StoredOffset;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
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
        ReportedState reported,
        Map<String, String> config,
        Reading<Optional<StoredOffset>> offset) {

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
                reported.connector().name(),
                version,
                pipeline(),
                storedOffset().flatMap(StoredOffset::deliveryGuard),
                storedOffset().stream()
                        .flatMap(stored -> stored.safeguardsOff().stream())
                        .map(Safeguard::name)
                        .collect(Collectors.toSet()));
    }

    /** The advice for a connector whose task runs without it, and reads the slot. */
    public static String restartAloneAdvice(String name) {
        return "If this lasts, read the worker's log: a config provider may have failed during a reload. Fix the cause, then restart"
                + " the connector without its task: POST " + ConnectClient.path(name) + "/restart.";
    }

    /** Whether it confirms WAL only when an event is written. */
    public boolean lacksHeartbeats() {
        return lacksHeartbeats(pipeline(), followsKeepalives());
    }

    /** Assumes that no safeguard is off. */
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
        return pipeline().usesOutboxConnector()
                && storedOffset()
                        .filter(stored -> stored.safeguardsOff().contains(Safeguard.KEEPALIVES))
                        .isEmpty();
    }

    public Optional<Divergence> divergence() {
        return storedOffset().flatMap(StoredOffset::divergence);
    }

    public Optional<TaskFailure> firstFailure() {
        return reported.taskFailure();
    }

    @Override
    public String toString() {
        return name + ": " + reported.states();
    }
}
