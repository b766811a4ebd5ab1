package io.outboxcdc.router.internal.metrics;

import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Monitorable;
import org.slf4j.MDC;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Registers the router's MBeans on workers before 4.1, which have no plugin metrics. Connector and task come from the worker's
 * logging context (KIP-449). A transform cannot learn its alias, so that tag is always {@code outbox}.
 */
public final class FallbackMetrics {

    private static final Pattern TASK_CONTEXT = Pattern.compile("\\[(.+)\\|task-(\\d+)] ");

    private static final Metrics METRICS = new Metrics();

    /**
     * The counters that currently back each metric. A task may close after its successor has started, and must then leave the
     * successor's metrics alone.
     */
    private static final Map<MetricName, LocalCounts> OWNERS = new HashMap<>();

    private FallbackMetrics() {}

    /** Does nothing on a worker that has plugin metrics, or outside a task. */
    public static synchronized void register(LocalCounts counts) {
        boolean workerHasPluginMetrics =
                Objects.equals(Monitorable.class.getClassLoader(), Metrics.class.getClassLoader());
        Matcher task = TASK_CONTEXT.matcher(workerHasPluginMetrics ? "" : String.valueOf(MDC.get("connector.context")));
        if (!task.matches()) {
            return;
        }
        if (METRICS.reporters().isEmpty()) {
            // The worker's own registry has an MBean of this name.
            METRICS.removeMetric(METRICS.metricName("count", "kafka-metrics-count"));
            JmxReporter jmx = new JmxReporter();
            jmx.contextChange(new KafkaMetricsContext("kafka.connect"));
            METRICS.addReporter(jmx);
        }
        for (RouterMetric metric : RouterMetric.of(counts)) {
            Map<String, String> tags = new LinkedHashMap<>();
            tags.put("connector", task.group(1));
            tags.put("task", task.group(2));
            tags.put("transformation", "outbox");
            tags.putAll(metric.tag());
            MetricName name = new MetricName(metric.name(), "plugins", metric.meaning(), tags);
            METRICS.removeMetric(name);
            METRICS.addMetric(
                    name, (Gauge<Long>) (config, now) -> metric.value().getAsLong());
            OWNERS.put(name, counts);
        }
    }

    public static synchronized void unregister(LocalCounts counts) {
        for (MetricName name : Map.copyOf(OWNERS).keySet()) {
            if (OWNERS.remove(name, counts)) {
                METRICS.removeMetric(name);
            }
        }
    }
}
