package io.outboxcdc.operations.slot;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.internal.read.ConnectReader;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.operations.PostgresOnly;
import io.outboxcdc.operations.slot.RecoveryFacts.ConnectorStatus;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The connector that reads a slot, in its Connect cluster. */
public record SlotConnector(String name, URI url, ConnectClient client, Supplier<ConnectReader> newReader) {
    /**
     * The combined state of a connector and its task.
     *
     * @param failure the causes of a failure, or empty text
     */
    record Status(ConnectorStatus state, boolean taskRuns, String failure) {}

    public Pipeline pipeline() {
        return PostgresOnly.require(Pipeline.of(client.config(name).orElseThrow(this::missing)));
    }

    /** Reads the connector's state, which unlike its offset is cheap to read. */
    Status status() {
        JsonNode status = client.status(name).orElseThrow(this::missing);
        if (Set.of("STOPPED", "PAUSED").contains(status.at("/connector/state").asText())) {
            return new Status(ConnectorStatus.STOPPED, false, "");
        }
        if (status.findValuesAsText("state").contains("FAILED")) {
            return new Status(
                    ConnectorStatus.FAILED,
                    false,
                    status.findValuesAsText("trace").stream()
                            .flatMap(trace -> TaskFailure.causes(trace).stream())
                            .distinct()
                            .collect(Collectors.joining("; ")));
        }
        return new Status(
                ConnectorStatus.RUNNING, status.at("/tasks/0/state").asText().equals("RUNNING"), "");
    }

    /** Whether the offset was stored by a task that checks continuity, and does not let the slot lead. */
    boolean stopsAtGaps() {
        JsonNode offsets = client.offsets(name);
        return offsets.findValue("outbox_system_id") != null && offsets.findValue("outbox_slot_may_lead") == null;
    }

    /** The connector's current state and offset. */
    public SlotContext.Connector read() {
        ConnectorFacts found = all(newReader.get()).get(name);
        if (found == null) {
            throw missing();
        }
        PostgresOnly.require(Pipeline.of(found.config()));
        return SlotContext.Connector.of(found);
    }

    /** The cluster's connectors. Fails if Connect cannot be read. */
    public static Map<String, ConnectorFacts> all(ConnectReader reader) {
        Reading<Map<String, ConnectorFacts>> reading = reader.read();
        return reading.value()
                .orElseThrow(() -> new OperationException(reading.reason().orElse("") + "."));
    }

    private OperationException missing() {
        List<String> shards = client.withShards(name);
        if (!shards.isEmpty()) {
            return new OperationException("Pipeline " + name + " has shards. Choose one with --connector: "
                    + String.join(", ", shards) + ".");
        }
        return new OperationException("There is no connector " + name + " at " + url
                + ". Check --connector. Connect keeps the offsets of"
                + " a deleted connector; to inspect them, create it with \"initial_state\": \"STOPPED\".");
    }
}
