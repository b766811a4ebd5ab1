package io.outboxcdc.relay.serve;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The values of all metrics since the start. Thread-safe. */
public final class Counts {

    private final Map<RelayMetric, Long> values = new ConcurrentHashMap<>();

    /** Adds to a counter. */
    public void add(RelayMetric counter, long more) {
        values.merge(counter, more, Long::sum);
    }

    /** Sets a gauge. */
    public void set(RelayMetric gauge, long value) {
        values.put(gauge, value);
    }

    /** The metric's current value. */
    public long get(RelayMetric metric) {
        return values.getOrDefault(metric, 0L);
    }
}
