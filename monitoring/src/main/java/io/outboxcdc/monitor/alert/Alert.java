package io.outboxcdc.monitor.alert;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.state.Steps;
import io.outboxcdc.monitor.delivery.Deliverable;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static io.outboxcdc.health.alert.Diagnosis.Kind.CAUSE;
import static io.outboxcdc.health.alert.Diagnosis.Kind.CLEARING;
import static io.outboxcdc.health.alert.Diagnosis.Kind.ERROR;
import static io.outboxcdc.health.alert.Diagnosis.Kind.FORECAST;

/**
 * A firing or resolved alert.
 *
 * @param labels identify its subject
 * @param detail the finding and the remedy or, once resolved, the current state; without secrets
 * @param reason its cause; the alert is resent when that changes
 * @param since when its condition became true
 * @param resolved when its condition cleared; empty while it fires
 */
public record Alert(
        AlertRule rule,
        Map<String, String> labels,
        Diagnosis detail,
        String reason,
        Instant since,
        Optional<Instant> resolved)
        implements Deliverable<Alert> {

    public Alert(
            AlertRule rule,
            Map<String, String> labels,
            String text,
            String reason,
            Instant since,
            Optional<Instant> resolved) {
        this(rule, labels, Diagnosis.stored(text), reason, since, resolved);
    }

    /** The most urgent fact, without a full stop. */
    public String headline() {
        return detail.first(FORECAST)
                .filter(any -> rule.isForecast())
                .map(text -> text.substring(0, text.length() - 1))
                .orElse(rule.summary());
    }

    /** What broke, in a full sentence. */
    public String cause() {
        return detail.first(CAUSE).orElse(rule.summary() + ".");
    }

    /** The rule whose runbook section covers the cause. */
    public AlertRule runbook() {
        return detail.runbook().orElse(rule);
    }

    /** Whether its condition has ended, and it only waits to resolve. */
    public boolean clearing() {
        return detail.first(CLEARING).isPresent();
    }

    @Override
    public String key() {
        return key(rule, labels);
    }

    static String key(AlertRule rule, Map<String, String> labels) {
        return rule.alertName() + labels;
    }

    /** Alerts about the same database or Connect cluster form a group, which is sent as one message. */
    @Override
    public String group() {
        return labels.getOrDefault("database", labels.getOrDefault("cluster", ""));
    }

    /** Removes what an earlier alert has said about the same subject, because one fault raises several alerts. An error is quoted once. */
    public static List<Alert> withoutRepeats(List<Alert> alerts) {
        Set<String> said = new HashSet<>();
        return alerts.stream()
                .map(alert -> alert.saying(alert.detail.filter(
                        part -> said.add((part.kind() == ERROR ? "" : alert.labels) + part.text()))))
                .toList();
    }

    public Alert saying(Diagnosis other) {
        return new Alert(rule, labels, other, reason, since, resolved);
    }

    /** The alert as text. It is one line, unless it has SQL statements. */
    public String line() {
        return (resolved.isPresent() ? "RESOLVED " : rule.severity().name() + " ")
                + rule.alertName()
                + (labels.isEmpty() ? "" : " " + labels)
                + (resolved.isPresent() ? ", previously: " : ": ")
                + describe();
    }

    /** The cause or else the summary, then the other parts. */
    public String describe() {
        return detail.first(CAUSE).isPresent() ? text() : Steps.paragraphs(rule.summary() + ".\n" + text());
    }

    /** All parts, after the time at which it resolved if it has. */
    public String text() {
        String found = Steps.paragraphs(detail.text());
        return resolved.map(end -> ("It ended at " + end.truncatedTo(ChronoUnit.SECONDS) + ". " + found).strip())
                .orElse(found);
    }
}
