package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Severity;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.delivery.Deliverable;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One message about an incident.
 *
 * @param sequence counts the incident's notifications from 1
 * @param severity the incident's
 * @param pages whether this message should page an operator
 * @param rule the one whose runbook section covers the cause
 * @param alerts those that fired at that time
 */
public record Notification(
        String incident,
        Scope subject,
        Instant since,
        int sequence,
        Instant time,
        Severity severity,
        boolean pages,
        AlertRule rule,
        String text,
        List<Alert> alerts,
        Optional<Instant> resolved)
        implements Deliverable<Notification> {

    /** The predecessor of an incident's first notification. It is never sent. */
    static Notification none(AlertGroup group, Instant since) {
        return new Notification(
                group.id(),
                group.subject(),
                since,
                0,
                Instant.EPOCH,
                Severity.WARNING,
                false,
                group.alerts().get(0).rule(),
                "",
                List.of(),
                Optional.empty());
    }

    Notification next(boolean paging, AlertRule cause, String news, List<Alert> firing, Instant now) {
        return new Notification(
                incident,
                subject,
                since,
                sequence + 1,
                now,
                paging ? Severity.PAGE : severity,
                paging,
                cause,
                news,
                firing,
                Optional.empty());
    }

    Notification resolution(String outcome, Instant now) {
        return new Notification(
                incident,
                subject,
                since,
                sequence + 1,
                now,
                severity,
                false,
                rule,
                outcome,
                List.of(),
                Optional.of(now));
    }

    /** The text, after its urgency and subject. */
    public String message() {
        String urgency = pages ? "PAGE" : sequence == 1 ? "WARNING" : "UPDATE";
        return (resolved.isPresent() ? "RESOLVED" : urgency) + " " + subject + ": " + text;
    }

    @Override
    public String key() {
        return incident;
    }

    @Override
    public String group() {
        return incident;
    }

    @Override
    public String reason() {
        return String.valueOf(sequence);
    }

    /** An update waits until an unsent page has been accepted. */
    @Override
    public boolean replaces(Notification unsent) {
        return pages || !unsent.pages;
    }
}
