package io.outboxcdc.monitor.read;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;

/** JSON over HTTP to a Connect cluster, each request bounded. Thread-safe. */
final class ConnectClient {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int FIRST_REFUSAL = 300;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;

    private final ConnectTarget target;
    private final Duration bound;
    private final HttpClient client;

    /** @param bound for each request, to its answer's end */
    ConnectClient(ConnectTarget target, Duration bound) {
        this.target = target;
        this.bound = bound;
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(bound)
                .build();
    }

    /** A name as one segment of a path. */
    static String segment(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    JsonNode get(String path) throws IOException {
        return json(send("GET", path), path);
    }

    /** Asks for something to be done. */
    void request(String method, String path) throws IOException {
        HttpResponse<String> response = send(method, path);
        if (response.statusCode() >= FIRST_REFUSAL) {
            throw refusal(response, path);
        }
    }

    private HttpResponse<String> send(String method, String path) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(target.url().toString().replaceAll("/+$", "") + path))
                .method(method, BodyPublishers.noBody());
        if (target.user().isPresent()) {
            String login = target.user().get() + ":" + target.password().orElse("");
            request.header(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
        }
        try {
            return WholeAnswer.of(client, request.build(), BodyHandlers.ofString(), bound);
        } catch (IOException e) {
            throw new IOException("Kafka Connect at " + target.url() + " does not answer: " + NoAnswer.why(e), e);
        }
    }

    private JsonNode json(HttpResponse<String> response, String path) throws IOException {
        if (response.statusCode() >= FIRST_REFUSAL) {
            throw refusal(response, path);
        }
        try {
            JsonNode answer = JSON.readTree(response.body());
            if (answer.isObject()) {
                return answer;
            }
        } catch (JsonProcessingException e) {
            throw new IOException(
                    "Kafka Connect at " + target.url() + " answers " + path + " with something not JSON", e);
        }
        // Taken for "no connectors", it would end alerts and have people deploy what is there.
        throw new IOException("What is at " + target.url() + " does not answer " + path + " as Kafka Connect does");
    }

    private IOException refusal(HttpResponse<String> response, String path) {
        int status = response.statusCode();
        Optional<String> reason = reason(response.body());
        if (reason.isEmpty() && (status == NOT_FOUND || status == UNAVAILABLE)) {
            // A worker says its reasons itself; before it has read its topics, its web server alone answers.
            return new IOException("Kafka Connect at " + target.url()
                    + " is starting, or this is not its address (HTTP " + status + " for " + path + ")");
        }
        String message = "Kafka Connect at " + target.url() + " refuses " + path + " (HTTP " + status + "): "
                + reason.orElse("no reason given");
        return reason.filter(text -> text.contains("to config topic")).isPresent()
                ? new ConfigTopicRefusal(message)
                : new IOException(message);
    }

    /** The leader may not write to its config topic. Only the words of {@code KafkaConfigBackingStore} tell this from other failures. */
    static final class ConfigTopicRefusal extends IOException {

        private static final long serialVersionUID = 1L;

        ConfigTopicRefusal(String message) {
            super(message);
        }
    }

    private static Optional<String> reason(String body) {
        try {
            return Optional.of(JSON.readTree(body).path("message").asText("")).filter(text -> !text.isEmpty());
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
    }
}
