package io.outboxcdc.monitor.alert;

import io.outboxcdc.health.alert.Severity;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * An alert rule as Prometheus takes it.
 *
 * @param hold how long the expression has to hold
 * @param summary what is wrong, in one sentence without a full stop
 * @param labels those of the expression that say where it is wrong
 */
record PrometheusRule(
        String name, Severity severity, String expression, Duration hold, String summary, List<String> labels) {

    /** How long a condition must be absent before its alert resolves. It matches the monitor's default. */
    private static final Duration KEEP_FIRING = Duration.ofMinutes(1);

    /** The rule as an item of a group; {@code runbook} is the page with its section. */
    String yaml(String runbook) {
        return """
                      - alert: %s
                        expr: '%s'
                %s        keep_firing_for: %ds
                        labels:
                          severity: %s
                        annotations:
                          summary: %s%s
                          runbook_url: %s#%s
                """.formatted(
                        name,
                        expression,
                        hold.isZero() ? "" : "        for: " + hold.toSeconds() + "s\n",
                        KEEP_FIRING.toSeconds(),
                        severity.label(),
                        summary,
                        place(),
                        runbook,
                        name.toLowerCase(Locale.ROOT));
    }

    private String place() {
        return labels.isEmpty()
                ? ""
                : labels.stream()
                        .map(label -> label + " {{ $labels." + label + " }}")
                        .collect(Collectors.joining(", ", " (", ")"));
    }
}
