package io.outboxcdc.relay.serve;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** The values of all metrics since the start. Thread-safe. */
public final class Counts {

    private final Map<RelayMetric, Long> values = new ConcurrentHashMap<>();
    private final Map<RelayMetric, LongSupplier> computed = new ConcurrentHashMap<>();

    /** Adds to a counter. */
    public void add(RelayMetric counter, long more) {
        values.merge(counter, more, Long::sum);
    }

    /** Sets a gauge. */
    public void set(RelayMetric gauge, long value) {
        values.put(gauge, value);
    }

    /** Makes a gauge compute its value whenever it is read. */
    public void compute(RelayMetric gauge, LongSupplier value) {
        computed.put(gauge, value);
    }

    /** The metric's current value. */
    public long get(RelayMetric metric) {
        LongSupplier value = computed.get(metric);
        return value == null ? values.getOrDefault(metric, 0L) : value.getAsLong();
    }
}
