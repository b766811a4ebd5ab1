package io.outboxcdc.router.internal.metrics;

import io.outboxcdc.router.internal.smt.decode.DropRule;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Exposes the counters as worker metrics. Tag values come from two enums, so the number of metrics is fixed. All are registered
 * at startup, so that rates include the first event. The reference page is generated from this list.
 *
 * @param tag the tag's name and value; empty for none
 */
public record RouterMetric(String name, String meaning, Map<String, String> tag, LongSupplier value) {

    private static final Logger LOG = LoggerFactory.getLogger(RouterMetric.class);

    /**
     * The counters of the newest router for each metric name. Connect keeps the metrics of a task that failed to start or stop,
     * and rejects a second registration until the worker exits. The gauges therefore read their values through this map.
     */
    private static final Map<MetricName, LongSupplier> NEWEST = new ConcurrentHashMap<>();

    public static void show(LocalCounts counts, PluginMetrics metrics) {
        for (RouterMetric one : of(counts)) {
            MetricName name = metrics.metricName(one.name, one.meaning, new LinkedHashMap<>(one.tag));
            NEWEST.put(name, one.value);
            Gauge<Long> gauge =
                    (config, now) -> NEWEST.getOrDefault(name, one.value).getAsLong();
            try {
                metrics.addMetric(name, gauge);
            } catch (IllegalArgumentException leftBehind) {
                LOG.debug("Metric {} of a former task shows this one", name);
            }
        }
    }

    public static List<RouterMetric> of(LocalCounts counts) {
        List<RouterMetric> all = new ArrayList<>();
        all.add(untagged("published-total", "Rows that became events.", counts.published::sum));
        for (DeadLetterReason reason : DeadLetterReason.values()) {
            all.add(new RouterMetric(
                    "dead-letter-total",
                    "Rows that became dead letters, by reason.",
                    Map.of("reason", reason.name()),
                    () -> counts.countOf(reason)));
        }
        for (DropRule rule : DropRule.values()) {
            all.add(new RouterMetric(
                    "dropped-total",
                    "Outbox changes that were dropped, by rule.",
                    Map.of("rule", rule.name().toLowerCase(Locale.ROOT)),
                    () -> counts.countOf(rule)));
        }
        all.add(untagged(
                "header-collision-total",
                "Headers dropped because their name is empty, reserved, already set or invalid.",
                counts.headerCollisions::sum));
        all.add(untagged(
                "invalid-trace-total",
                "Events from which an invalid W3C trace header was dropped.",
                counts.invalidTraces::sum));
        all.add(untagged(
                "replaced-time-total",
                "Events whose timestamp was replaced because Kafka would reject it.",
                counts.replacedTimes::sum));
        return all;
    }

    private static RouterMetric untagged(String name, String meaning, LongSupplier value) {
        return new RouterMetric(name, meaning, Map.of(), value);
    }
}
