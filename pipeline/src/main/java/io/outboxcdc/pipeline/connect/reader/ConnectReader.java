package io.outboxcdc.pipeline.connect.reader;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Reads a Connect cluster: all connectors in one request, and the offsets of those that are watched. Not thread-safe. */
public final class ConnectReader {

    public static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** How long an offset request may continue in the background after the ordinary timeout. */
    private static final Duration FOR_OFFSETS = Duration.ofSeconds(30);

    private static final Reading<Optional<ConnectorOffset>> NOT_WATCHED = Reading.unknown("not watched");
    private static final String PREFIX = "topic.prefix";
    /** Begins a reference to a config provider. */
    private static final String REFERENCE = "${";

    private final ConnectTarget target;
    private final ConnectClient client;
    private final ConnectClient slowClient;
    private final OffsetRequests requests;

    /** The resolved {@code topic.prefix} of connectors that take it from a config provider. */
    private final Map<String, String> prefixes = new ConcurrentHashMap<>();

    public ConnectReader(ConnectTarget target, Duration timeout) {
        this.target = target;
        this.client = target.client(timeout);
        this.slowClient = target.client(timeout.plus(FOR_OFFSETS));
        this.requests = new OffsetRequests(target.url(), timeout, connector -> requestOffset(slowClient, connector));
    }

    /** All connectors by name, with freshly requested offsets. */
    public Reading<Map<String, ConnectorFacts>> read() {
        return read(Map.of());
    }

    /**
     * Like {@link #read()}, for repeated sampling. If {@code slots} has a connector's slot, its offset is requested only when it
     * could show something new.
     */
    public Reading<Map<String, ConnectorFacts>> read(Map<String, SlotPosition> slots) {
        try {
            JsonNode all = client.connectors();
            List<ConnectorFacts> watched = target.connectors().stream()
                    .filter(all::has)
                    .map(name -> facts(name, all.path(name), NOT_WATCHED))
                    .toList();
            Map<String, Reading<Optional<ConnectorOffset>>> offsets = requests.read(watched, slots);
            Map<String, ConnectorFacts> found = new HashMap<>();
            all.properties()
                    .forEach(connector -> found.put(
                            connector.getKey(),
                            facts(
                                    connector.getKey(),
                                    connector.getValue(),
                                    offsets.getOrDefault(connector.getKey(), NOT_WATCHED))));
            return Reading.known(found);
        } catch (ConnectRestException e) {
            return Reading.failed(e.problem());
        }
    }

    /** Requests the offset of any connector, watched or not. */
    public Reading<Optional<ConnectorOffset>> offsetOf(ConnectorFacts connector) {
        return requestOffset(client, connector);
    }

    /**
     * Whether the workers run source tasks in transactions; empty if they do not answer. The REST API reveals that only when it
     * validates a configuration that requires exactly-once. The configuration that is sent names no database, so the worker
     * connects to none.
     */
    public Optional<Boolean> usesExactlyOnce(Pipeline pipeline) {
        String key = "exactly.once.support";
        Map<String, String> probe = Map.of(
                "connector.class", pipeline.settings().text("connector.class").orElse(""), key, "required");
        try {
            return slowClient
                    .validate("delivery-mode-check", probe)
                    .valueStream()
                    .filter(setting -> setting.at("/value/name").asText().equals(key))
                    .findFirst()
                    .map(setting ->
                            !setting.at("/value/errors").toString().contains("worker does not have exactly-once"));
        } catch (ConnectRestException e) {
            return Optional.empty();
        }
    }

    private ConnectorFacts facts(String name, JsonNode json, Reading<Optional<ConnectorOffset>> offset) {
        JsonNode status = json.path("status");
        return new ConnectorFacts(
                name,
                status.path("connector").path("version").asText(""),
                ReportedState.of(status),
                config(name, json),
                offset);
    }

    private Map<String, String> config(String name, JsonNode connector) {
        Map<String, String> config = ConnectClient.settings(connector.at("/info/config"));
        config.computeIfPresent(
                PREFIX, (key, value) -> value.contains(REFERENCE) ? prefixes.getOrDefault(name, value) : value);
        return config;
    }

    private Reading<Optional<ConnectorOffset>> requestOffset(ConnectClient connect, ConnectorFacts connector) {
        String name = connector.name();
        String prefix = connector.pipeline().settings().raw().getOrDefault(PREFIX, "");
        try {
            JsonNode response = connect.get(ConnectClient.path(name) + "/offsets");
            if (prefix.contains(REFERENCE)) {
                farthest(response).ifPresent(found -> prefixes.put(name, found));
            }
            return Reading.known(stored(response, prefixes.getOrDefault(name, prefix)));
        } catch (ConnectRestException e) {
            return Reading.unknown(String.valueOf(e.getMessage()));
        }
    }

    /** The {@code topic.prefix} with the highest stored offset, which is taken to be the current one. */
    private static Optional<String> farthest(JsonNode response) {
        return response.path("offsets")
                .valueStream()
                .max(Comparator.comparingLong(partition -> offset(partition.path("offset"))
                        .farthest()
                        .map(Lsn::position)
                        .orElse(0L)))
                .map(ConnectReader::server);
    }

    private static String server(JsonNode partition) {
        return partition.at("/partition/server").asText("");
    }

    /** The offset under the connector's own {@code topic.prefix}: Connect keeps those of former prefixes too. */
    static Optional<ConnectorOffset> stored(JsonNode response, String prefix) {
        return new ConnectorOffsets(response.path("offsets")).of(prefix).map(ConnectorOffset::new);
    }

    /** Parses one source offset. */
    public static ConnectorOffset offset(JsonNode json) {
        return new ConnectorOffset(ConnectorOffsets.values(json));
    }
}
