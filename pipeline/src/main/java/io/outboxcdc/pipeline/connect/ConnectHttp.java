package io.outboxcdc.pipeline.connect;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.failsafe.Failsafe;
import dev.failsafe.FailsafeException;
import dev.failsafe.RetryPolicy;
import io.outboxcdc.service.BoundedHttp;
import io.outboxcdc.service.ConnectionFailure;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

import static java.net.HttpURLConnection.HTTP_BAD_REQUEST;
import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_INTERNAL_ERROR;
import static java.net.HttpURLConnection.HTTP_MULT_CHOICE;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAUTHORIZED;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;

/** JSON over HTTP to a Connect worker, with timeouts and retries. Thread-safe. */
final class ConnectHttp {
    static final ObjectMapper JSON = new ObjectMapper();

    /** Retries an I/O error, because a pooled connection fails once after a worker restart. */
    private static final RetryPolicy<HttpResponse<String>> STALE_CONNECTION =
            RetryPolicy.<HttpResponse<String>>builder()
                    .handle(IOException.class)
                    .abortOn(List.of(HttpTimeoutException.class, ConnectException.class, InterruptedIOException.class))
                    .withDelay(Duration.ofMillis(200))
                    .build();

    /**
     * Retries a change of offsets for about 15 s. A worker answers 500 after one failed attempt to fence the tasks or to write
     * to Kafka, and repeating either step is harmless.
     */
    private static final RetryPolicy<HttpResponse<String>> FAILED_OFFSET_WRITE =
            RetryPolicy.<HttpResponse<String>>builder()
                    .handleIf((response, failure) -> response != null && isFailedOffsetWrite(response))
                    .withBackoff(250, 4_000, ChronoUnit.MILLIS)
                    .withMaxRetries(7)
                    .build();

    private final URI url;
    private final Optional<String> credentials;

    /** @param credentials {@code user:password} */
    ConnectHttp(URI url, Optional<String> credentials) {
        this.url = url;
        this.credentials =
                credentials.map(login -> Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the response, which is a missing node if a request other than GET has no response body. */
    JsonNode send(String method, String path, @Nullable JsonNode body, Duration timeout) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(url.toString().replaceAll("/+$", "") + path))
                .header("Content-Type", "application/json")
                .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body.toString()));
        credentials.ifPresent(login -> request.header("Authorization", "Basic " + login));
        HttpResponse<String> response;
        try {
            response = Failsafe.with(FAILED_OFFSET_WRITE, whileUnavailable(timeout), STALE_CONNECTION)
                    .get(() -> BoundedHttp.send(request.build(), BodyHandlers.ofString(), timeout));
        } catch (FailsafeException e) {
            Exception cause = e.getCause() instanceof Exception inner ? inner : e;
            throw new ConnectRestException(
                    "Kafka Connect at " + url + " does not answer: " + ConnectionFailure.why(cause), 0, cause);
        }
        JsonNode json = parse(response.body());
        int status = response.statusCode();
        if (status >= HTTP_MULT_CHOICE) {
            throw new ConnectRestException(
                    "Kafka Connect at %s refused %s %s (HTTP %d): %s"
                            .formatted(url, method, path, status, reason(status, json)),
                    status,
                    status == HTTP_NOT_FOUND && !isStarting(response));
        }
        if (!json.isContainerNode() && (method.equals("GET") || !response.body().isBlank())) {
            throw unexpectedResponse(path);
        }
        return json;
    }

    /**
     * The error for a response that is not Connect's. A login page must not be mistaken for "no connectors" or for an accepted
     * change.
     */
    ConnectRestException unexpectedResponse(String path) {
        return new ConnectRestException(
                "The response of %s to %s is not from Kafka Connect. Check the URL and any proxy".formatted(url, path),
                HTTP_OK,
                null);
    }

    /**
     * Retries a request while the worker is unavailable. Connect answers 409 during a rebalance, and also for a name that is
     * taken, which no retry fixes.
     */
    private static RetryPolicy<HttpResponse<String>> whileUnavailable(Duration timeout) {
        return RetryPolicy.<HttpResponse<String>>builder()
                .handleResultIf(response -> response != null
                        && (isStarting(response)
                                || isRebalancing(response)
                                || (response.statusCode() == HTTP_CONFLICT
                                        && !response.body().contains("already exists"))))
                .abortOn(Exception.class)
                .withBackoff(100, 2_000, ChronoUnit.MILLIS)
                .withMaxRetries(timeout.toSeconds() < 10 ? 0 : -1)
                .withMaxDuration(Duration.ofMillis(Math.max(200, timeout.toMillis() * 3 / 5)))
                .build();
    }

    /** A worker that is about to rebalance answers 500, before it has acted on the request. */
    private static boolean isRebalancing(HttpResponse<String> response) {
        return response.statusCode() > HTTP_CONFLICT && response.body().contains("a rebalance is expected");
    }

    /** Excludes timeouts, because the worker may still carry out that request. */
    private static boolean isFailedOffsetWrite(HttpResponse<String> response) {
        return response.statusCode() == HTTP_INTERNAL_ERROR
                && (response.body().contains("Failed to modify offsets for source connector")
                        || response.body().contains("Failed to perform zombie fencing"));
    }

    /** Until a worker has read its topics, its web server answers 404 to everything. Connect's own 404 has a JSON message. */
    private static boolean isStarting(HttpResponse<String> response) {
        return response.statusCode() == HTTP_NOT_FOUND
                && !parse(response.body()).has("message");
    }

    private static String reason(int status, JsonNode body) {
        String message = body.path("message").asText("");
        if (status == HTTP_UNAUTHORIZED) {
            return "authentication failed; check the Connect user and password";
        }
        if (!message.isEmpty()) {
            return TraceRedaction.withoutSecrets(message);
        }
        if (status < HTTP_BAD_REQUEST) {
            return "redirects are not followed; use the URL of the REST API itself";
        }

        return status == HTTP_NOT_FOUND || status == HTTP_UNAVAILABLE
                ? "the worker is starting, or the URL is wrong"
                : "no reason given, see the worker's log";
    }

    private static JsonNode parse(String body) {
        try {
            return JSON.readTree(body);
        } catch (JsonProcessingException e) {
            return JSON.missingNode();
        }
    }
}
