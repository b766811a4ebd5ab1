package io.outboxcdc.monitor.alert;

import io.outboxcdc.service.BoundedHttp;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/** Posts JSON. Error messages omit the URL's path, which contains a webhook's secret. */
final class HttpPost {

    /** The timeout is long, because a receiver that responds after it gets a duplicate. */
    private static final Duration ANSWERED_WITHIN = Duration.ofSeconds(30);

    private static final int FIRST_REFUSAL = 300;

    private final URI url;

    HttpPost(URI url) {
        this.url = url;
    }

    /** Returns the status of an accepted request. */
    int json(String body) throws IOException {
        int status;
        try {
            HttpRequest request = HttpRequest.newBuilder(url)
                    .header("Content-Type", "application/json")
                    .POST(BodyPublishers.ofString(body))
                    .build();
            status = BoundedHttp.send(request, BodyHandlers.discarding(), ANSWERED_WITHIN)
                    .statusCode();
        } catch (IOException | IllegalArgumentException e) {
            // The JDK's client rejects some URLs only at request time, with a message that quotes the whole URL.
            throw new IOException(
                    url.getHost() + " is unreachable (" + e.getClass().getSimpleName() + ")");
        }
        if (status >= FIRST_REFUSAL) {
            throw new IOException(url.getHost() + " returned HTTP " + status);
        }
        return status;
    }
}
