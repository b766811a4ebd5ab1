package io.outboxcdc.service;

import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * What a {@link ReadOnlyServer} answers.
 *
 * @param status of HTTP
 */
public record Answer(int status, String contentType, String body) {

    private static final ExpositionFormats FORMATS = ExpositionFormats.init();
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;

    /** There is such a page. */
    public static Answer ok(String contentType, String body) {
        return new Answer(OK, contentType, body);
    }

    /**
     * For {@code /health/live} and {@code /health/ready}.
     *
     * @param state  what is asked for: live, ready
     * @param whyNot empty when it is; else the answer is 503 with this
     */
    public static Answer health(String state, String whyNot) {
        return whyNot.isEmpty() ? text(OK, state + "\n") : text(UNAVAILABLE, whyNot + "\n");
    }

    /** There is such a page, and nothing true on it yet. */
    public static Answer unavailable(String contentType, String body) {
        return new Answer(UNAVAILABLE, contentType, body);
    }

    /** There is no such page. */
    public static Answer notFound() {
        return text(NOT_FOUND, "Not found.\n");
    }

    /**
     * Metrics in the format that was asked for, that of Prometheus or OpenMetrics.
     *
     * @param accept the header of the request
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
