package io.outboxcdc.health.alert;

import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Looks up a sample's measurements by metric and labels. Not thread-safe. */
public final class MeasurementIndex {

    private final Map<Metric, List<Measurement>> byMetric;
    private final Map<Index, Map<List<String>, List<Measurement>>> indexes = new HashMap<>();

    /** The key of a cached index: a metric, and the names of the labels to look up, in the metric's order. */
    private record Index(Metric metric, List<String> labels) {}

    public MeasurementIndex(List<Measurement> measurements) {
        byMetric = measurements.stream().collect(Collectors.groupingBy(Measurement::metric));
    }

    List<Measurement> of(Metric metric) {
        return byMetric.getOrDefault(metric, List.of());
    }

    /** The metric's measurements that have these label values. Ignores labels that the metric lacks. */
    List<Measurement> of(Metric metric, Map<String, String> labels) {
        List<String> names =
                metric.of().labels().stream().filter(labels::containsKey).toList();
        return indexes.computeIfAbsent(new Index(metric, names), this::index)
                .getOrDefault(names.stream().map(labels::get).toList(), List.of());
    }

    private Map<List<String>, List<Measurement>> index(Index index) {
        return of(index.metric()).stream()
                .collect(Collectors.groupingBy(measurement ->
                        index.labels().stream().map(measurement::label).toList()));
    }
}
