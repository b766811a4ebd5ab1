package io.outboxcdc.operations.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ConfigCheck;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.WorkerAnswer;
import io.outboxcdc.pipeline.connect.WorkerAnswer.Demand;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.connect.reader.ConnectorOffsets;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.operation.PostgresOnly;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.ServerIdentity;
import io.outboxcdc.sql.internal.task.UnsafeSetting;

import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A client of Kafka Connect's REST API for the connector that reads a slot. A recovery uses it to read the connector's state,
 * settings and offset, and to replace the offset.
 *
 * <p>{@link #disableSnapshot} and {@link #replaceOffsets} do not check whose connector they change. The caller must first rule out
 * another pipeline's connector, with {@link #veto} and {@link ChangeGuard#requireChangeAllowed}.
 *
 * @param newReader creates a reader for the full report of {@link #read}
 * @param demand how firmly the worker must confirm that the connector reads the slot's server, before its offset is changed
 */
public record SlotConnector(
        String name,
        URI url,
        ConnectClient client,
        Supplier<ConnectReader> newReader,
        Demand demand,
        ChangeGuard guard) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Connect responds slowly during a rebalance. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    /** Checks, just before a change, that this is still the pipeline's connector. A plan can take minutes. */
    @FunctionalInterface
    public interface ChangeGuard {
        /** For a connector that an operator has just chosen. */
        ChangeGuard NONE = () -> {};

        /** Throws an {@link OperationException} if the connector may no longer be changed. */
        void requireChangeAllowed();
    }

    public static SlotConnector of(ConnectTarget cluster, String name, Demand demand, ChangeGuard guard) {
        return new SlotConnector(
                name,
                cluster.url(),
                cluster.client(ConnectClient.CHANGE_TIMEOUT),
                () -> new ConnectReader(cluster.watching(Set.of(name)), READ_TIMEOUT),
                demand,
                guard);
    }

    public Pipeline pipeline() {
        return PostgresOnly.require(Pipeline.of(client.config(name).orElseThrow(this::missing)));
    }

    /** Reads the connector's state, which unlike its offset is cheap to read. */
    ReportedState status() {
        return ReportedState.readSettled(() -> client.status(name).orElseThrow(this::missing), state -> state);
    }

    /** Whether the task that stored the offset fails if the slot has passed that offset, instead of skipping the events between. */
    boolean stopsAtGaps() {
        // Unlike offset(), this falls back on another prefix's offset: topic.prefix can refer to a config provider.
        Map<String, Object> offset = new ConnectorOffsets(client.offsets(name))
                .current(pipeline().topicPrefix().orElse(""))
                .orElse(Map.of());
        // A task without the gap check, such as stock Debezium's, stores no system identifier.
        boolean checksForGaps = OffsetKey.SYSTEM_ID.isIn(offset);
        boolean settingsAllowGaps = OffsetKey.SLOT_MAY_LEAD.isIn(offset);
        return checksForGaps && !settingsAllowGaps;
    }

    /** What the worker finds wrong with the settings that a recovery leaves behind. It also tries the connector's login. */
    List<String> validationErrors() {
        return ConfigCheck.of(client.validate(name, withoutSnapshot())).problems().entrySet().stream()
                .flatMap(setting -> setting.getValue().stream().map(error -> setting.getKey() + ": " + error))
                .toList();
    }

    /** Why the worker forbids a change of the offset from this connection, which is to the slot's server. */
    Optional<String> veto(Connection connection, Demand required) throws SQLException {
        return ask().objection(ServerIdentity.read(connection), required);
    }

    /** Asks the worker which PostgreSQL server the connector's settings lead to. */
    WorkerAnswer ask() {
        return WorkerAnswer.ask(client, name, client.config(name).orElseThrow(this::missing));
    }

    /** Keeps the connector from taking a snapshot once its offset is deleted, which would duplicate or skip events. */
    void disableSnapshot() {
        client.put(name, withoutSnapshot());
    }

    private Map<String, String> withoutSnapshot() {
        Map<String, String> settings = new HashMap<>(client.config(name).orElseThrow(this::missing));
        if (Pipeline.of(settings).takesSnapshot()) {
            settings.put("snapshot.mode", "no_data");
        }
        // Accept the unsafe settings that the connector already has. Otherwise validation would block its recovery.
        return UnsafeSetting.accepting(settings, settings.keySet());
    }

    /** How far the task has published a recovery's list of missing events; empty if the stored offset names no list. */
    Optional<ListPosition> listPosition() {
        return ListPosition.of(offset());
    }

    /** The offset stored under the connector's {@code topic.prefix}, with this plugin's keys; empty if there is none. */
    Map<String, Object> offset() {
        String prefix = pipeline().topicPrefix().orElse("");
        return new ConnectorOffsets(client.offsets(name)).of(prefix).orElse(Map.of());
    }

    /** Replaces the offsets of the stopped connector in one request, so that it is never without one. */
    void replaceOffsets(Map<String, Object> offset) {
        JsonNode own =
                JSON.valueToTree(Map.of("server", pipeline().topicPrefix().orElseThrow()));
        ArrayNode offsets = JSON.createArrayNode();
        offsets.addObject().putPOJO("offset", offset).set("partition", own);
        for (JsonNode stored : client.offsets(name)) {
            if (!stored.path("partition").equals(own)) {
                offsets.addObject().putNull("offset").set("partition", stored.path("partition"));
            }
        }
        client.send("PATCH", ConnectClient.path(name) + "/offsets", Map.of("offsets", offsets));
    }

    /** The connector's current state and offset. Fails if either cannot be read. */
    public ConnectorFacts read() {
        ConnectorFacts found = ReportedState.readSettled(this::facts, ConnectorFacts::reported);
        PostgresOnly.require(Pipeline.of(found.config()));
        Optional<ConnectorOffset> offset = found.knownOffset(); // throws if unreadable, which differs from absent
        return found.withOffset(Reading.known(offset));
    }

    private ConnectorFacts facts() {
        return Optional.ofNullable(all(newReader.get()).get(name)).orElseThrow(this::missing);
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
