package io.outboxcdc.pipeline.connect;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.operation.OperationException;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

import static java.net.HttpURLConnection.HTTP_NOT_FOUND;

/** The Kafka Connect REST API. Methods throw {@link ConnectRestException} if the worker is unreachable or refuses. Thread-safe. */
public final class ConnectClient {
    /**
     * The timeout for requests that change something. A worker gives up after 90 s, and a client that leaves earlier does not
     * learn the outcome.
     */
    public static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(100);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    /** Longer than a worker waits for a task to stop. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    private final ConnectHttp http;
    private final Duration timeout;

    /**
     * The timeout applies to each request. While a worker starts or rebalances, requests are retried for 60% of the timeout. A
     * timeout below ten seconds disables those retries: such a caller polls, and must not block.
     */
    public ConnectClient(URI url, Optional<String> user, Optional<String> password, Duration timeout) {
        this.http = new ConnectHttp(url, user.map(name -> name + ":" + password.orElse("")));
        this.timeout = timeout;
    }

    /** A client without a login. */
    public ConnectClient(URI url) {
        this(url, Optional.empty(), Optional.empty(), CHANGE_TIMEOUT);
    }

    /** The path of a connector, with its name encoded. */
    public static String path(String connector) {
        return "/connectors/" + segment(connector);
    }

    public JsonNode get(String path) {
        return http.send("GET", path, null, timeout);
    }

    /** Like {@link #get}, but empty if Connect reports that the resource does not exist. */
    public Optional<JsonNode> find(String path) {
        return ifFound("GET", path, timeout);
    }

    public void send(String method, String path) {
        http.send(method, path, null, timeout);
    }

    /** Sends a JSON tree, or maps and lists. */
    public JsonNode send(String method, String path, Object body) {
        return http.send(method, path, ConnectHttp.JSON.valueToTree(body), timeout);
    }

    /** Whether the worker has joined its group. Workers before 3.9 have no {@code /health}, so the connector list stands in. */
    public boolean isReady() {
        try {
            // Ask for /health again, because a newer worker may have begun serving between the first two requests.
            return serves("/health") || (serves("/connectors") && !serves("/health"));
        } catch (ConnectRestException e) {
            return false;
        }
    }

    /** All connectors by name, each with {@code status} and {@code info}. */
    public JsonNode connectors() {
        JsonNode all = get("/connectors?expand=status&expand=info");
        if (!all.isObject()) {
            throw http.unexpectedResponse("/connectors");
        }

        return all;
    }

    public List<String> names() {
        return get("/connectors").valueStream().map(JsonNode::asText).toList();
    }

    /** The deployed connectors that a name stands for: the connector itself and its shards. */
    public List<String> withShards(String name) {
        return names().stream()
                .filter(each -> each.equals(name) || Shard.of(each).base().equals(name))
                .sorted()
                .toList();
    }

    /** The settings of a connector, or else of its first shard. */
    public Optional<Map<String, String>> pipelineConfig(String name) {
        return config(name).or(() -> withShards(name).stream().findFirst().flatMap(this::config));
    }

    /** Empty if there is no such connector. */
    public Optional<Map<String, String>> config(String name) {
        return find(path(name) + "/config").map(ConnectClient::settings);
    }

    /** Converts a JSON object of settings. Connect treats null as not set. */
    public static Map<String, String> settings(JsonNode config) {
        Map<String, String> settings = new TreeMap<>();
        config.properties().stream()
                .filter(setting -> !setting.getValue().isNull())
                .forEach(setting ->
                        settings.put(setting.getKey(), setting.getValue().asText()));
        return settings;
    }

    /** Empty if there is no such connector, or it has no status yet. */
    public Optional<ReportedState> status(String name) {
        return find(path(name) + "/status").map(ReportedState::of);
    }

    /** The array of stored offsets. Expensive: the worker may read its whole offsets topic. */
    public JsonNode offsets(String name) {
        return get(path(name) + "/offsets").path("offsets");
    }

    /** Creates or updates a connector. */
    public void put(String name, Map<String, ?> settings) {
        send("PUT", path(name) + "/config", settings);
    }

    /** The same, with the settings as a JSON object. */
    public void put(String name, String settings) {
        put(name, parse(settings));
    }

    /** Parses a JSON object without quoting it in an error, because it may hold a password. */
    public static Map<String, Object> parse(String json) {
        try {
            if (ConnectHttp.JSON.readTree(json) instanceof ObjectNode object) {
                return ConnectHttp.JSON.convertValue(object, new TypeReference<>() {});
            }
            throw new OperationException("The configuration is not a JSON object.");
        } catch (JsonProcessingException e) {
            throw new OperationException("The configuration is not JSON.");
        }
    }

    /** Creates a stopped connector, which exposes the offsets left under its name. Fails if the connector exists. */
    public void createStopped(String name, Map<String, ?> settings) {
        send("POST", "/connectors", Map.of("name", name, "initial_state", "STOPPED", "config", settings));
        // Wait for the connector's status, because the connector list omits it until then.
        if (!Poll.until(() -> status(name).isPresent(), STOP_TIMEOUT)) {
            throw new ConnectRestException(
                    "Connector %s was created stopped, but has no status after %d s."
                            .formatted(name, STOP_TIMEOUT.toSeconds()),
                    0,
                    null);
        }
    }

    /** The worker's validation result for each setting. */
    public JsonNode validate(String name, Map<String, ?> settings) {
        Map<String, Object> named = new TreeMap<>(settings);
        named.put("name", name);
        String plugin = segment(Objects.toString(settings.get("connector.class"), ""));
        return send("PUT", "/connector-plugins/" + plugin + "/config/validate", named)
                .path("configs");
    }

    /** Stops a connector and waits up to a minute. Returns whether all its tasks have stopped. */
    public boolean stop(String name) {
        send("PUT", path(name) + "/stop");
        return Poll.until(
                () -> status(name).map(found -> found.tasks().isEmpty()).orElse(true), STOP_TIMEOUT);
    }

    public void pause(String name) {
        send("PUT", path(name) + "/pause");
    }

    public void resume(String name) {
        send("PUT", path(name) + "/resume");
    }

    /** Restarts a connector and its tasks. A fenced leader can only restart single tasks, so that is the fallback. */
    public void restart(String name, boolean onlyFailed) {
        try {
            send("POST", path(name) + "/restart?includeTasks=true&onlyFailed=" + onlyFailed);
        } catch (ConnectRestException e) {
            if (!e.isLeaderFenced()) {
                throw e;
            }
            ReportedState state = ReportedState.of(get(path(name) + "/status"));
            List<ReportedState.Task> tasks = onlyFailed ? state.failedTasks() : state.tasks();
            if (tasks.isEmpty()) {
                throw e;
            }
            tasks.forEach(task -> send("POST", path(name) + "/tasks/" + task.id() + "/restart"));
        }
    }

    /** Deletes a connector but not its offsets. Returns whether it existed. */
    public boolean delete(String name) {
        return ifFound("DELETE", path(name), timeout).isPresent();
    }

    /** Deletes the offsets of a stopped connector. */
    public void deleteOffsets(String name) {
        send("DELETE", path(name) + "/offsets");
    }

    private Optional<JsonNode> ifFound(String method, String path, Duration limit) {
        try {
            return Optional.of(http.send(method, path, null, limit));
        } catch (ConnectRestException e) {
            if (e.isAbsent()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private boolean serves(String path) {
        try {
            http.send("GET", path, null, PROBE_TIMEOUT);
            return true;
        } catch (ConnectRestException e) {
            if (e.status() == HTTP_NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }

    private static String segment(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
