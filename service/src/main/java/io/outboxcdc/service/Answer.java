package io.outboxcdc.service;

import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** An HTTP response of a {@link ReadOnlyServer}. */
public record Answer(int status, String contentType, String body) {

    private static final ExpositionFormats FORMATS = ExpositionFormats.init();
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;

    /** A 200 response. */
    public static Answer ok(String contentType, String body) {
        return new Answer(OK, contentType, body);
    }

    /**
     * The response of a liveness or readiness probe.
     *
     * @param state  the body if healthy, such as {@code ready}
     * @param whyNot empty if healthy; otherwise the body of a 503 response
     */
    public static Answer health(String state, String whyNot) {
        return whyNot.isEmpty() ? text(OK, state + "\n") : text(UNAVAILABLE, whyNot + "\n");
    }

    /** A 503 response, for a page whose data is not available yet. */
    public static Answer unavailable(String contentType, String body) {
        return new Answer(UNAVAILABLE, contentType, body);
    }

    /** A 404 response. */
    public static Answer notFound() {
        return text(NOT_FOUND, "Not found.\n");
    }

    /**
     * Encodes metrics in the Prometheus or OpenMetrics format.
     *
     * @param accept the request's {@code Accept} header
     */
    public static Answer metrics(MetricSnapshots snapshots, @Nullable String accept) {
        ExpositionFormatWriter writer = FORMATS.findWriter(accept);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writer.write(bytes, snapshots);
        } catch (IOException e) {
            throw new IllegalStateException("Failed to encode the metrics.", e);
        }
        return ok(writer.getContentType(), bytes.toString(StandardCharsets.UTF_8));
    }

    static Answer text(int status, String body) {
        return new Answer(status, "text/plain; charset=utf-8", body);
    }
}
