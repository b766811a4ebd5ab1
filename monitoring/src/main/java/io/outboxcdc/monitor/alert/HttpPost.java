package io.outboxcdc.monitor.alert;

import io.outboxcdc.monitor.delivery.RejectedContentException;
import io.outboxcdc.service.BoundedHttp;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Posts JSON. Error messages omit the URL's path, which contains a webhook's secret. */
final class HttpPost {

    /** The timeout is long, because a receiver that responds after it gets a duplicate. */
    private static final Duration ANSWERED_WITHIN = Duration.ofSeconds(30);

    private static final int FIRST_REFUSAL = 300;
    private static final Set<Integer> ABOUT_CONTENT = Set.of(400, 413, 422);
    private static final int KEPT_BYTES = 8192;

    private final URI url;

    HttpPost(URI url) {
        this.url = url;
    }

    /** Returns the answer to an accepted request. */
    HttpAnswer json(String body) throws IOException {
        ByteArrayOutputStream start = new ByteArrayOutputStream();
        Consumer<Optional<byte[]>> keepStart = part ->
                part.ifPresent(bytes -> start.write(bytes, 0, Math.min(bytes.length, KEPT_BYTES - start.size())));
        int status;
        try {
            HttpRequest request = HttpRequest.newBuilder(url)
                    .header("Content-Type", "application/json")
                    .POST(BodyPublishers.ofString(body))
                    .build();
            status = BoundedHttp.send(request, BodyHandlers.ofByteArrayConsumer(keepStart), ANSWERED_WITHIN)
                    .statusCode();
        } catch (IOException | IllegalArgumentException e) {
            // The JDK's client rejects some URLs only at request time, with a message that quotes the whole URL.
            throw new IOException(
                    url.getHost() + " is unreachable (" + e.getClass().getSimpleName() + ")");
        }
        HttpAnswer answer = HttpAnswer.of(status, start.toString(StandardCharsets.UTF_8), url);
        if (status >= FIRST_REFUSAL) {
            String refusal = url.getHost() + " returned " + answer;
            throw ABOUT_CONTENT.contains(status) ? new RejectedContentException(refusal) : new IOException(refusal);
        }
        return answer;
    }
}
