package io.outboxcdc.relay.serve;

import io.outboxcdc.service.Answer;
import io.outboxcdc.service.ReadOnlyServer;
import io.outboxcdc.service.Request;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;

import java.util.Arrays;
import java.util.function.Supplier;

/**
 * The relay's HTTP endpoints for metrics and health.
 *
 * @param readinessProblem supplies an empty text if the relay is ready
 */
public record Pages(Counts counts, Supplier<String> readinessProblem) implements ReadOnlyServer.Site {

    @Override
    public Answer at(Request request) {
        return switch (request.path()) {
            case "/metrics" ->
                Answer.metrics(
                        new MetricSnapshots(Arrays.stream(RelayMetric.values())
                                .map(this::snapshot)
                                .toList()),
                        request.accept());
            case "/health/live" -> Answer.health("live", "");
            case "/health/ready" -> Answer.health("ready", readinessProblem.get());
            default -> Answer.notFound();
        };
    }

    private MetricSnapshot snapshot(RelayMetric metric) {
        double value = counts.get(metric);
        return metric.kind() == RelayMetric.Kind.COUNTER
                ? CounterSnapshot.builder()
                        .name(metric.baseName())
                        .help(metric.help())
                        .dataPoint(
                                CounterDataPointSnapshot.builder().value(value).build())
                        .build()
                : GaugeSnapshot.builder()
                        .name(metric.baseName())
                        .help(metric.help())
                        .dataPoint(GaugeDataPointSnapshot.builder().value(value).build())
                        .build();
    }
}
