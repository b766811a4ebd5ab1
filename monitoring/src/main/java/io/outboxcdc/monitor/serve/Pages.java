package io.outboxcdc.monitor.serve;

import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.monitor.serve.Histories.ChartRange;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.service.Answer;
import io.outboxcdc.service.ReadOnlyServer;
import io.outboxcdc.service.Request;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Serves the monitor's page, metrics and status.
 *
 * @param view the last sample
 * @param started when the monitor started
 * @param longestSilence the time without a sample after which {@code /health/live} fails
 * @param tokenConfigured whether {@code http.token} is set; without it, the page requests no lists
 */
public record Pages(
        Supplier<View> view, InstantSource clock, Instant started, Duration longestSilence, boolean tokenConfigured)
        implements ReadOnlyServer.Site {

    private static final String DETAIL = "/api/detail";
    private static final String JSON = "application/json";
    private static final String HTML = "text/html; charset=utf-8";

    /** The detail has the charts of all pipelines, unless the parameter {@code pipeline} selects one. */
    @Override
    public Answer at(Request request) throws IOException {
        return at(request, view.get(), UnaryOperator.identity());
    }

    /** Answers from this view. {@code visible} selects what the reader may see of an alert. */
    public Answer at(Request request, View now, UnaryOperator<Diagnosis> visible) throws IOException {
        String path = request.path();
        Optional<String> pipeline = Optional.ofNullable(request.query().get("pipeline"));
        return switch (path) {
            case "/metrics" -> Answer.metrics(Exposition.of(now.measurements()), request.accept());
            case "/api/status" -> status(now);
            case "/health/live" -> live(now.healthSample().time());
            case "/health/ready" -> Answer.health("ready", now.readiness().problems());
            default -> {
                Optional<ChartRange> range = ChartRange.of(path, DETAIL);
                yield range.isPresent()
                        ? Answer.ok(
                                JSON,
                                StatusJson.JSON.writeValueAsString(new PageJson(now, range.get(), pipeline, visible)
                                        .detail(clock.instant(), tokenConfigured)))
                        : page(path);
            }
        };
    }

    /** The status as JSON. It responds with 503 before the first sample, because an empty list would mean that there are no slots. */
    private static Answer status(View now) throws IOException {
        String json = StatusJson.JSON.writeValueAsString(StatusJson.of(now));
        return now.equals(View.NONE) ? Answer.unavailable(JSON, json) : Answer.ok(JSON, json);
    }

    private Answer live(Instant sampled) {
        Duration silence = Duration.between(sampled.isAfter(started) ? sampled : started, clock.instant());
        return Answer.health(
                "live",
                silence.compareTo(longestSilence) < 0 ? "" : "no sample was taken for " + Words.duration(silence));
    }

    private static Answer page(String path) {
        return PageFile.at(path)
                .or(() -> Manual.at(path).map(text -> Answer.ok(HTML, text)))
                .orElseGet(Answer::notFound);
    }

    /** Converts measurements to the model of the Prometheus client library. */
    private static final class Exposition {

        private Exposition() {}

        static MetricSnapshots of(List<Measurement> measurements) {
            Map<Metric, List<Measurement>> byMetric = measurements.stream()
                    .collect(Collectors.groupingBy(
                            Measurement::metric, () -> new EnumMap<>(Metric.class), Collectors.toList()));
            return new MetricSnapshots(byMetric.entrySet().stream()
                    .map(entry -> snapshot(entry.getKey(), entry.getValue()))
                    .toList());
        }

        private static MetricSnapshot snapshot(Metric metric, List<Measurement> measurements) {
            if (metric.kind() == Metric.Kind.COUNTER) {
                CounterSnapshot.Builder counter =
                        CounterSnapshot.builder().name(metric.baseName()).help(metric.help());
                measurements.forEach(found -> counter.dataPoint(CounterDataPointSnapshot.builder()
                        .labels(labels(found))
                        .value(found.value())
                        .build()));
                return counter.build();
            }
            GaugeSnapshot.Builder gauge =
                    GaugeSnapshot.builder().name(metric.baseName()).help(metric.help());
            measurements.forEach(found -> gauge.dataPoint(GaugeDataPointSnapshot.builder()
                    .labels(labels(found))
                    .value(found.value())
                    .build()));
            return gauge.build();
        }

        private static Labels labels(Measurement measurement) {
            return Labels.of(measurement.metric().of().labels(), measurement.labels());
        }
    }
}
