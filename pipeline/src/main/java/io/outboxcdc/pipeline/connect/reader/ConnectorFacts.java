package io.outboxcdc.pipeline.connect.reader;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.offset.Divergence;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Safeguard;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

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
        Reading<Optional<ConnectorOffset>> offset) {

    /** A connector that is taken to run, without asking Connect. */
    public static ConnectorFacts assumed(String name, Map<String, String> config) {
        ReportedState running = new ReportedState(name, RunState.RUNNING, "", List.of());
        return new ConnectorFacts(name, "", running, config, Reading.unknown("not requested"));
    }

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
    public Optional<ConnectorOffset> storedOffset() {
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

    /** Fails if the offset could not be read. A change of the slot must not take that for no offset. */
    public Optional<ConnectorOffset> knownOffset() {
        return offset.value()
                .orElseThrow(() -> new OperationException("Cannot read the offset of connector " + name + ": "
                        + offset.reason().orElse("") + "."));
    }

    public ConnectorFacts withOffset(Reading<Optional<ConnectorOffset>> other) {
        return new ConnectorFacts(name, version, reported, config, other);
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
        return storedOffset().flatMap(Divergence::of);
    }

    public Optional<TaskFailure> firstFailure() {
        return reported.taskFailure();
    }

    @Override
    public String toString() {
        return name + ": " + reported.states();
    }
}
