package io.outboxcdc.bench.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** One contender's results for one figure, over all rounds. */
final class Series {

    private final Figure figure;
    private final List<Double> rounds = new ArrayList<>();
    private final List<Double> latencies = new ArrayList<>();
    private double value;

    Series(Figure figure) {
        this.figure = figure;
    }

    void add(Measurement round) {
        rounds.add(Objects.requireNonNull(round.figures().get(figure)));
        if (figure.isPercentile()) {
            latencies.addAll(round.latencies());
        }
        value = latencies.isEmpty()
                ? PipelineReport.median(rounds)
                : Objects.requireNonNull(Latency.percentiles(latencies).get(figure));
    }

    /** A percentile is taken over the events of all rounds. Any other figure is the median of its rounds. */
    double value() {
        return value;
    }

    double median() {
        return PipelineReport.median(rounds);
    }

    List<Double> rounds() {
        return List.copyOf(rounds);
    }

    int pooledEvents() {
        return latencies.size();
    }
}
