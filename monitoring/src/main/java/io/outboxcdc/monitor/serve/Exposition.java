package io.outboxcdc.monitor.serve;

import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Converts measurements to the model of the Prometheus client library. */
final class Exposition {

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
