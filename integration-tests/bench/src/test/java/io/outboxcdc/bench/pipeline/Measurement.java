package io.outboxcdc.bench.pipeline;

import java.util.List;
import java.util.Map;

/**
 * The result of one trial.
 *
 * @param latencies of each measured event, in milliseconds; empty unless the trial measures latency
 */
record Measurement(Map<Figure, Double> figures, List<Double> latencies) {

    Measurement(Map<Figure, Double> figures) {
        this(figures, List.of());
    }
}
