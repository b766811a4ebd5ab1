package io.outboxcdc.monitor.alert;

import io.outboxcdc.admin.internal.alert.AlertRule;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One alert that was raised.
 *
 * @param labels what it is about
 * @param detail what was found, and what to do; how it stands now when it has ended; without secrets; one thing to say a line
 * @param reason why it goes on; with another one it is told anew
 * @param since when its condition began to hold
 * @param resolved when its condition ceased to hold; empty while it goes on
 */
public record Alert(
        AlertRule rule,
        Map<String, String> labels,
        String detail,
        String reason,
        Instant since,
        Optional<Instant> resolved) {

    /** Names the alert; the same from when it is raised until it is resolved. */
    public String key() {
        return key(rule, labels);
    }

    static String key(AlertRule rule, Map<String, String> labels) {
        return rule.alertName() + labels;
    }

    /** What is grouped into one message: everything about one database, or one Connect cluster. */
    public String group() {
        return labels.getOrDefault("database", labels.getOrDefault("cluster", ""));
    }

    /**
     * Alerts that are read together, in their order: one fault raises several, and what one of them has said the next one about the same
     * thing leaves out.
     */
    public static List<Alert> withoutRepeats(List<Alert> alerts) {
        Set<String> said = new HashSet<>();
        return alerts.stream()
                .map(alert -> alert.saying(alert.detail
                        .lines()
                        .filter(sentence -> said.add(alert.labels + sentence))
                        .collect(Collectors.joining("\n"))))
                .toList();
    }

    private Alert saying(String other) {
        return new Alert(rule, labels, other, reason, since, resolved);
    }

    /** In one line. */
    public String line() {
        return (resolved.isPresent() ? "RESOLVED " : rule.severity().name() + " ") + rule.alertName()
                + (labels.isEmpty() ? "" : " " + labels)
                + (resolved.isPresent() ? ", previously: " : ": ")
                + rule.summary() + "." + (text().isEmpty() ? "" : " " + text());
    }

    /** What there is to say beside the summary: what was found and what to do, or since when it is over. */
    public String text() {
        String found = detail.lines().collect(Collectors.joining(" "));
        return resolved.map(end -> ("It ended at " + end.truncatedTo(ChronoUnit.SECONDS) + ". " + found).strip())
                .orElse(found);
    }
}
