package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.alert.Severity;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.incident.News.AnnouncedLimit;
import io.outboxcdc.monitor.incident.News.PostponedAlerts;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A group of alerts that opens, escalates and resolves once. The state file stores these component names.
 *
 * @param latest its last notification
 * @param paged when it last paged
 * @param leads the alerts that caused its latest notifications, each with the notification's text
 * @param postponed empty in older state files, whose alerts then count as named
 */
public record Incident(
        AlertGroup group,
        FaultHistory history,
        Notification latest,
        Optional<Instant> paged,
        List<Alert> leads,
        Optional<PostponedAlerts> postponed,
        Optional<AnnouncedLimit> announced) {

    /** By the most urgent alert that fires now, so a disk that is about to fill precedes the slot that fills it. */
    public static final Comparator<Incident> URGENT_FIRST = Comparator.comparing(
            incident -> incident.group.alerts().stream()
                    .map(Alert::rule)
                    .min(urgency())
                    .orElse(incident.latest.rule()),
            urgency());

    private static final int LEADS_KEPT = 10;

    /** The predecessor of a group's incident, which has sent nothing. */
    static Incident before(AlertGroup group, Instant now) {
        Instant since = group.alerts().stream()
                .map(Alert::since)
                .min(Instant::compareTo)
                .orElse(now);
        return new Incident(
                group,
                FaultHistory.NONE,
                Notification.none(group, since),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    public String id() {
        return group.id();
    }

    public boolean open() {
        return latest.resolved().isEmpty();
    }

    /** The highest severity that any of its alerts has had. */
    public Severity severity() {
        return latest.severity();
    }

    /** The leads, of which the newest refers to the runbook section of its cause. */
    public List<Alert> leadsWithRunbook() {
        return leads.stream()
                .map(lead -> lead.equals(leads.get(0))
                        ? lead.saying(Diagnosis.cause(latest.rule(), "").and(lead.detail()))
                        : lead)
                .toList();
    }

    Incident after(AlertGroup next, List<AlertGroup> all, PostponedAlerts waiting, IncidentText text, Instant now) {
        FaultHistory seen = history.after(next, now);
        if (next.affected().isEmpty()) {
            return resolve(next, text.resolved(cause(), Duration.between(latest.since(), now), seen, all), now);
        }
        Optional<AnnouncedLimit> limit = announced.map(told -> told.after(text.secondsLeft(), now));
        News news = new News(this, next, seen.unreported(next), waiting, limit, now);
        List<Member> due = news.due();
        if (due.isEmpty()) {
            return new Incident(next, seen, latest, paged, leads, Optional.of(waiting), limit);
        }
        Optional<Member> paging = due.stream().filter(news::pages).findFirst();
        Member lead = paging.orElse(due.get(0));
        Notification notification =
                latest.next(paging.isPresent(), lead.alert().runbook(), text.firing(lead, due), next.alerts(), now);
        return new Incident(
                next,
                seen.withReported(news.unreported()),
                notification,
                paging.isPresent() ? Optional.of(now) : paged,
                leadsWith(lead.alert(), notification),
                Optional.of(waiting.afterNotification(next)),
                AnnouncedLimit.of(text.secondsLeft(), now));
    }

    /** An outage names its incident, even if the last notification was about a stall that outlasted it. */
    private AlertRule cause() {
        return leads.stream()
                .map(Alert::rule)
                .filter(rule -> rule.fault().isOutage())
                .findFirst()
                .orElse(latest.rule());
    }

    private static Comparator<AlertRule> urgency() {
        return Comparator.comparing(AlertRule::severity).thenComparing(Comparator.naturalOrder());
    }

    private List<Alert> leadsWith(Alert lead, Notification notification) {
        Map<String, String> labels = new LinkedHashMap<>(lead.labels());
        labels.put("incident", id());
        labels.put("notification", String.valueOf(notification.sequence()));
        labels.put("severity", (notification.pages() ? Severity.PAGE : Severity.WARNING).label());
        Alert added = new Alert(lead.rule(), labels, notification.text(), "", lead.since(), Optional.empty());
        return Stream.concat(Stream.of(added), leads.stream()).limit(LEADS_KEPT).toList();
    }

    private Incident resolve(AlertGroup empty, String text, Instant now) {
        List<Alert> ended = leads.stream()
                .map(lead -> new Alert(lead.rule(), lead.labels(), text, "", lead.since(), Optional.of(now)))
                .toList();
        return new Incident(
                empty, history, latest.resolution(text, now), paged, ended, Optional.empty(), Optional.empty());
    }
}
