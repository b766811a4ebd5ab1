package io.outboxcdc.monitor.alert;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.AlertRule.Headroom;
import io.outboxcdc.health.alert.Condition;
import io.outboxcdc.health.alert.Severity;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.state.Forecast;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules as files for Prometheus 2.42 or newer, which knows {@code keep_firing_for}. */
final class PrometheusRules {

    /** The monitor cannot report its own failure. */
    static final PrometheusRule MONITOR_SILENT = new PrometheusRule(
            "OutboxMonitorSilent",
            Severity.PAGE,
            "absent(%1$s) or time() - %1$s > 60".formatted(Metric.LAST_SAMPLE_TIMESTAMP_SECONDS.queryName()),
            Duration.ofMinutes(1),
            "The slot monitor is not sampling",
            List.of());

    private PrometheusRules() {}

    /**
     * The rules on the monitor's metrics.
     *
     * @param runbook where the runbook is; rules link to their section
     */
    static String ofSlots(String runbook) {
        List<PrometheusRule> rules = new ArrayList<>();
        for (AlertRule rule : AlertRule.values()) {
            rules.add(new PrometheusRule(
                    rule.alertName(),
                    rule.severity(),
                    expression(rule),
                    rule.hold(),
                    rule.summary(),
                    rule.condition().of().labels()));
        }
        rules.add(MONITOR_SILENT);
        return file(AlertRule.class, "slot-monitor", rules, runbook);
    }

    /** As in {@link AlertEngine}: an alert keeps firing, with its labels, while its condition cannot be read or the writes only pause. */
    private static String expression(AlertRule rule) {
        String condition = Promql.of(rule.condition());
        Stream<String> unread = rule.unknown().stream()
                .filter(unknown -> !unknown.equals(rule.condition()))
                .map(unknown -> firingWhile(rule, unknown, Promql.of(unknown)));
        Stream<String> paused =
                rule.headroom().stream().map(headroom -> firingWhile(rule, rule.condition(), pause(headroom)));
        String kept = Stream.concat(unread, paused).collect(Collectors.joining());
        return kept.isEmpty() ? condition : "(" + condition + ")" + kept;
    }

    private static String firingWhile(AlertRule rule, Condition subject, String expression) {
        return " or (max without (alertname, alertstate, severity) (ALERTS{alertname=\"%s\", alertstate=\"firing\"}) and on (%s) %s)"
                .formatted(rule.alertName(), String.join(", ", subject.of().labels()), expression);
    }

    /** Prometheus cannot remember the least headroom since the alert fired, so it takes the least of ten minutes. */
    private static String pause(Headroom headroom) {
        return "(%s and %2$s <= %3$s * min_over_time(%2$s[10m]))"
                .formatted(Promql.of(headroom.stillForecast()), headroom.bytes().queryName(), Forecast.HEADROOM_GROWN);
    }

    /** The rules on the metrics of Connect workers. */
    static String ofWorkers(String runbook) {
        return file(WorkerRules.class, "connect-worker", WorkerRules.ALL, runbook);
    }

    private static String file(Class<?> source, String group, List<PrometheusRule> rules, String runbook) {
        return """
                # Generated from %s. Copy this file to change a threshold.
                groups:
                  - name: %s
                    rules:
                """.formatted(source.getName(), group)
                + rules.stream().map(rule -> rule.yaml(runbook)).collect(Collectors.joining());
    }
}
