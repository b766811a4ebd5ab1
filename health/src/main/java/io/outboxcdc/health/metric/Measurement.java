package io.outboxcdc.health.metric;

import io.outboxcdc.pipeline.model.ExpectedSlot;

import java.util.List;
import java.util.Optional;

/**
 * A value of a metric.
 *
 * @param labels values in the order of {@link Metric.Of#labels()}
 */
public record Measurement(Metric metric, List<String> labels, double value) {

    public static Optional<Double> ofSlot(List<Measurement> all, Metric metric, ExpectedSlot slot) {
        return all.stream()
                .filter(found -> found.metric == metric && found.labels.equals(List.of(slot.database(), slot.slot())))
                .map(Measurement::value)
                .findFirst();
    }

    /** The value of a label; empty text when the metric has no such label. */
    public String label(String name) {
        int index = metric.of().labels().indexOf(name);
        return index < 0 ? "" : labels.get(index);
    }
}
