package io.outboxcdc.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.failsafe.Failsafe;
import dev.failsafe.RetryPolicy;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The REST interface of a Kafka Connect cluster. Requests that meet a rebalance (409) are repeated for up to a
 * minute. Thread-safe. Methods throw {@link StackException} when the worker cannot be reached or refuses.
 *
 * @see <a href="https://kafka.apache.org/documentation/#connect_rest">Kafka Connect, REST API</a>
 */
public final class ConnectRest {

    private static final Duration POLL = Duration.ofMillis(200);
    /** Longer than a worker gives a task to end. */
    private static final Duration STOP = Duration.ofSeconds(60);

    private final ConnectHttp http;

    /** A client of the worker at {@code url}, such as {@code http://127.0.0.1:8083}. */
    public ConnectRest(URI url) {
        this.http = new ConnectHttp(url, Optional.empty());
    }

    /** As {@link #ConnectRest(URI)}, for a worker behind basic authentication. */
    public ConnectRest(URI url, String user, String password) {
        this.http = new ConnectHttp(url, Optional.of(ConnectHttp.basic(user, password)));
    }

    /**
     * Whether the worker has joined its group and works. {@code GET /connectors} answers before that; {@code GET
     * /health} (KIP-1017) does not.
     */
    public boolean isReady() {
        return http.isHealthy();
    }

    /** Waits until {@link #isReady()}; answers whether it is. */
    public boolean awaitReady(Duration atMost) {
        return Poll.until(this::isReady, atMost);
    }

    /** The names of all connectors. */
    public List<String> connectors() {
        List<String> names = new ArrayList<>();
        http.get("/connectors").forEach(name -> names.add(name.asText()));
        return names;
    }

    /** Creates a connector or changes it. {@code config} is the JSON object of its settings. */
    public void put(String name, String config) {
        http.put(path(name) + "/config", ConnectHttp.object(config));
    }

    /**
     * Creates a connector that does not start, so that the offsets can be seen which one of its name has left behind.
     *
     * @throws StackException also when there is one of this name
     */
    public void createStopped(String name, String config) {
        ObjectNode settings = ConnectHttp.object(config);
        ObjectNode body = settings.objectNode().put("name", name).put("initial_state", "STOPPED");
        http.post("/connectors", body.set("config", settings));
        // Until it has a status, the list of all connectors leaves it out.
        if (!Poll.until(() -> status(name).isPresent(), STOP)) {
            throw new StackException("Connector %s was created, and has no status after %d s. It is stopped."
                    .formatted(name, STOP.toSeconds()));
        }
    }

    /** Ends all tasks of a connector, and returns when none is left; its offsets stay and can be changed. */
    public void stop(String name) {
        http.put(path(name) + "/stop");
        Poll.until(() -> status(name).map(found -> found.tasks().isEmpty()).orElse(true), STOP);
    }

    /** Lets a connector's tasks wait; they keep their slot. */
    public void pause(String name) {
        http.put(path(name) + "/pause");
    }

    /** Starts a connector that is stopped or paused. */
    public void resume(String name) {
        http.put(path(name) + "/resume");
    }

    /** The stored offsets as a JSON text; empty when there are none. The connector has to exist. */
    public Optional<String> offsets(String name) {
        return Optional.of(http.get(path(name) + "/offsets").path("offsets"))
                .filter(offsets -> !offsets.isEmpty())
                .map(JsonNode::toString);
    }

    /** Changes stored offsets of a stopped connector: {@code {"offsets": [{"partition": ..., "offset": ...}]}}. */
    public void setOffsets(String name, String offsets) {
        http.patch(path(name) + "/offsets", ConnectHttp.object(offsets));
    }

    /** Forgets the stored offsets of a stopped connector. */
    public void deleteOffsets(String name) {
        if (!http.delete(path(name) + "/offsets")) {
            throw new StackException("There is no connector " + name + ", so its offsets cannot be deleted.");
        }
    }

    /** The status; empty when there is no such connector, or the worker has not heard of its state yet. */
    public Optional<ConnectorStatus> status(String name) {
        return http.find(path(name) + "/status").map(ConnectRest::status);
    }

    /**
     * Waits until the connector and all its tasks run.
     *
     * @return the status then
     * @throws StackException if one of them fails, with the root cause in its first line, or the time is over
     */
    public ConnectorStatus awaitRunning(String name, Duration atMost) {
        RetryPolicy<Optional<ConnectorStatus>> untilDecided = RetryPolicy.<Optional<ConnectorStatus>>builder()
                .handleResultIf(status -> !status.map(ConnectRest::isDecided).orElse(false))
                .withDelay(POLL)
                .withMaxRetries(-1)
                .withMaxDuration(atMost)
                .build();
        Optional<ConnectorStatus> last = Failsafe.with(untilDecided).get(() -> status(name));
        last.ifPresent(TaskFailure::throwIfFailed);
        return last.filter(ConnectorStatus::isRunning)
                .orElseThrow(() -> new StackException("Connector %s does not run after %d s: %s."
                        .formatted(
                                name,
                                atMost.toSeconds(),
                                last.map(TaskFailure::states).orElse("the worker knows no status of it"))));
    }

    /** Deletes a connector; its offsets stay. Answers whether there was one. */
    public boolean delete(String name) {
        return http.delete(path(name));
    }

    /** Starts a connector and all its tasks again. */
    public void restart(String name) {
        http.post(path(name) + "/restart?includeTasks=true&onlyFailed=false");
    }

    /** All plugins of the worker: connectors, transforms, predicates, converters. */
    public List<ConnectorPlugin> plugins() {
        List<ConnectorPlugin> plugins = new ArrayList<>();
        for (JsonNode plugin : http.get("/connector-plugins?connectorsOnly=false")) {
            plugins.add(new ConnectorPlugin(
                    plugin.path("class").asText(),
                    plugin.path("type").asText(),
                    plugin.path("version").asText("")));
        }
        return plugins;
    }

    /** Lets the worker check a configuration that is not put. */
    public ConfigCheck validate(String name, String config) {
        ObjectNode settings = ConnectHttp.object(config);
        settings.put("name", name);
        String connectorClass = settings.path("connector.class").asText();
        JsonNode answer =
                http.put("/connector-plugins/" + ConnectHttp.segment(connectorClass) + "/config/validate", settings);

        Set<String> known = new HashSet<>();
        Map<String, List<String>> problems = new TreeMap<>();
        for (JsonNode key : answer.path("configs")) {
            known.add(key.path("definition").path("name").asText());
            List<String> errors = new ArrayList<>();
            key.path("value").path("errors").forEach(error -> errors.add(error.asText()));
            if (!errors.isEmpty()) {
                problems.put(key.path("value").path("name").asText(), errors);
            }
        }
        return new ConfigCheck(known, problems);
    }

    private static String path(String name) {
        return "/connectors/" + ConnectHttp.segment(name);
    }

    private static boolean isDecided(ConnectorStatus status) {
        return status.isRunning() || TaskFailure.isIn(status);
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
