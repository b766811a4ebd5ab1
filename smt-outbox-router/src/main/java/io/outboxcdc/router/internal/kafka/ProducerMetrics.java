package io.outboxcdc.router.internal.kafka;

import org.apache.kafka.clients.producer.Producer;

import java.util.function.DoubleSupplier;

/** Reads the metrics that cover a whole producer. */
public final class ProducerMetrics {

    private ProducerMetrics() {}

    /** The reader gives NaN while the metric has no sample, or if this producer lacks it. */
    public static DoubleSupplier reader(Producer<?, ?> producer, String name) {
        return producer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals(name)
                        && metric.metricName().group().equals("producer-metrics"))
                .findFirst()
                .<DoubleSupplier>map(metric -> () -> ((Number) metric.metricValue()).doubleValue())
                .orElse(() -> Double.NaN);
    }
}
