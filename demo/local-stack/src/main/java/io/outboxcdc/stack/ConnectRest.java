package io.outboxcdc.stack;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.failsafe.Failsafe;
import dev.failsafe.RetryPolicy;
import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ConnectRestException;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * A facade over {@link ConnectClient} with typed results.
 * Thread-safe. Methods throw {@link StackException} when the worker cannot be reached or refuses.
 *
 * @see <a href="https://kafka.apache.org/documentation/#connect_rest">Kafka Connect, REST API</a>
 */
public final class ConnectRest {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final ConnectClient client;

    /** A client of the worker at {@code url}, such as {@code http://127.0.0.1:8083}. */
    public ConnectRest(URI url) {
        this.client = new ConnectClient(url, Optional.empty(), Optional.empty(), ConnectClient.CHANGE_TIMEOUT);
    }

    /** As {@link #ConnectRest(URI)}, for a worker behind basic authentication. */
    public ConnectRest(URI url, String user, String password) {
        this.client = new ConnectClient(url, Optional.of(user), Optional.of(password), ConnectClient.CHANGE_TIMEOUT);
    }

    /** Whether the worker has joined its group. */
    public boolean isReady() {
        return client.isReady();
    }

    /** Waits until the worker {@linkplain #isReady() is ready}. Returns false on timeout. */
    public boolean awaitReady(Duration atMost) {
        return Poll.until(this::isReady, atMost);
    }

    /** The names of all connectors. */
    public List<String> connectors() {
        return call(() -> client.get("/connectors"))
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    /** Creates a connector or changes it. {@code config} is the JSON object of its settings. */
    public void put(String name, String config) {
        run(() -> client.put(name, object(config)));
    }

    /**
     * Creates a stopped connector, which gives access to the offsets of a deleted connector with the same name.
     *
     * @throws StackException if the connector already exists, or the request fails
     */
    public void createStopped(String name, String config) {
        run(() -> client.createStopped(name, object(config)));
    }

    /** Stops a connector and waits for its tasks to end. Its offsets are kept, and can then be changed. */
    public void stop(String name) {
        run(() -> client.stop(name));
    }

    /** Pauses a connector. Its tasks stay connected to their slot. */
    public void pause(String name) {
        run(() -> client.pause(name));
    }

    /** Starts a connector that is stopped or paused. */
    public void resume(String name) {
        run(() -> client.resume(name));
    }

    /** The stored offsets as a JSON text; empty when there are none. The connector has to exist. */
    public Optional<String> offsets(String name) {
        return Optional.of(call(() -> client.offsets(name)))
                .filter(offsets -> !offsets.isEmpty())
                .map(JsonNode::toString);
    }

    /** Changes stored offsets of a stopped connector: {@code {"offsets": [{"partition": ..., "offset": ...}]}}. */
    public void setOffsets(String name, String offsets) {
        run(() -> client.send("PATCH", ConnectClient.path(name) + "/offsets", object(offsets)));
    }

    /** Deletes the stored offsets of a stopped connector. */
    public void deleteOffsets(String name) {
        run(() -> client.deleteOffsets(name));
    }

    /** The connector's status; empty if the connector does not exist or has not reported a state yet. */
    public Optional<ConnectorStatus> status(String name) {
        return call(() -> client.status(name)).map(ConnectRest::status);
    }

    /**
     * Waits until the connector and all its tasks are running, and returns that status.
     *
     * @throws StackException on timeout, or if the connector or a task fails; the first line then names the root cause
     */
    public ConnectorStatus awaitRunning(String name, Duration atMost) {
        RetryPolicy<Optional<ConnectorStatus>> untilDecided = RetryPolicy.<Optional<ConnectorStatus>>builder()
                .handleResultIf(status -> !status.map(ConnectRest::isDecided).orElse(false))
                .withDelay(Duration.ofMillis(200))
                .withMaxRetries(-1)
                .withMaxDuration(atMost)
                .build();
        Optional<ConnectorStatus> last = Failsafe.with(untilDecided).get(() -> status(name));
        last.ifPresent(ConnectorStatus::throwIfFailed);
        return last.filter(ConnectorStatus::isRunning)
                .orElseThrow(() -> new StackException("Connector %s is not running after %d s: %s."
                        .formatted(
                                name,
                                atMost.toSeconds(),
                                last.map(ConnectorStatus::states).orElse("the worker reports no status"))));
    }

    /** Deletes a connector but keeps its offsets. Returns whether it existed. */
    public boolean delete(String name) {
        return call(() -> client.delete(name));
    }

    /** Restarts a connector and all its tasks. */
    public void restart(String name) {
        run(() -> client.send("POST", ConnectClient.path(name) + "/restart?includeTasks=true&onlyFailed=false"));
    }

    /** All plugins of the worker: connectors, transforms, predicates, converters. */
    public List<ConnectorPlugin> plugins() {
        List<ConnectorPlugin> plugins = new ArrayList<>();
        for (JsonNode plugin : call(() -> client.get("/connector-plugins?connectorsOnly=false"))) {
            plugins.add(new ConnectorPlugin(
                    plugin.path("class").asText(),
                    plugin.path("type").asText(),
                    plugin.path("version").asText("")));
        }
        return plugins;
    }

    /** Validates a configuration on the worker without deploying it. */
    public ConfigCheck validate(String name, String config) {

        Set<String> known = new HashSet<>();
        Map<String, List<String>> problems = new TreeMap<>();
        for (JsonNode key : call(() -> client.validate(name, object(config)))) {
            known.add(key.path("definition").path("name").asText());
            List<String> errors = new ArrayList<>();
            key.path("value").path("errors").forEach(error -> errors.add(error.asText()));
            if (!errors.isEmpty()) {
                problems.put(key.path("value").path("name").asText(), errors);
            }
        }
        return new ConfigCheck(known, problems);
    }

    private static Map<String, Object> object(String json) {
        try {
            if (JSON.readTree(json) instanceof ObjectNode object) {
                return JSON.convertValue(object, new TypeReference<>() {});
            }
            throw new StackException("The configuration is not a JSON object.");
        } catch (JsonProcessingException e) {
            // Jackson's message may quote a password.
            throw new StackException("The configuration is not JSON.");
        }
    }

    private static void run(Runnable request) {
        call(() -> {
            request.run();
            return true;
        });
    }

    private static <T> T call(Supplier<T> request) {
        try {
            return request.get();
        } catch (ConnectRestException e) {
            throw new StackException(String.valueOf(e.getMessage()), e);
        }
    }

    private static boolean isDecided(ConnectorStatus status) {
        return status.isRunning() || status.hasFailed();
    }

    private static ConnectorStatus status(JsonNode json) {
        List<ConnectorStatus.Task> tasks = new ArrayList<>();
        for (JsonNode task : json.path("tasks")) {
            tasks.add(new ConnectorStatus.Task(
                    task.path("id").asInt(),
                    task.path("state").asText(),
                    task.path("worker_id").asText(),
                    task.path("trace").asText()));
        }
        JsonNode connector = json.path("connector");
        return new ConnectorStatus(
                json.path("name").asText(),
                connector.path("state").asText(),
                connector.path("worker_id").asText(),
                connector.path("trace").asText(),
                tasks);
    }
}
