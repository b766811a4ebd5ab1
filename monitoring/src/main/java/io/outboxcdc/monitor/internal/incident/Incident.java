package io.outboxcdc.monitor.internal.incident;

import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.alert.Severity;
import io.outboxcdc.monitor.alert.Alert;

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
 */
public record Incident(
        AlertGroup group, FaultHistory history, Notification latest, Optional<Instant> paged, List<Alert> leads) {

    /** By the most urgent alert that fires now, so a disk that is about to fill precedes the slot that fills it. */
    public static final Comparator<Incident> URGENT_FIRST = Comparator.comparing(
            incident -> incident.group.alerts().stream()
                    .map(Alert::rule)
                    .min(urgency())
                    .orElse(incident.latest.rule()),
            urgency());

    private static final int LEADS_KEPT = 10;

    static Incident of(AlertGroup group, SlotDependencies dependencies, Instant now) {
        Instant since = group.alerts().stream()
                .map(Alert::since)
                .min(Instant::compareTo)
                .orElse(now);
        return new Incident(group, FaultHistory.NONE, Notification.none(group, since), Optional.empty(), List.of())
                .after(group, dependencies, now);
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

    Incident after(AlertGroup next, SlotDependencies dependencies, Instant now) {
        FaultHistory seen = history.after(next, now);
        IncidentText text = new IncidentText(next, dependencies);
        if (next.affected().isEmpty()) {
            return resolve(next, text.resolved(Duration.between(latest.since(), now), seen), now);
        }
        List<Member> unreported = seen.unreported(next);
        FaultHistory reported = seen.withReported(unreported, now);
        Optional<Member> escalation = escalation(next);
        List<Member> news = Stream.concat(
                        escalation.stream(), unreported.stream().filter(member -> !isExpected(member, now)))
                .distinct()
                .toList();
        if (news.isEmpty()) {
            return new Incident(next, reported, latest, paged, leads);
        }
        // The limit is the deadline of a stall, so it does not page an operator who already knows of the incident.
        Optional<Member> paging = news.stream()
                .filter(member -> member.severity() == Severity.PAGE)
                .filter(member -> paged.isEmpty() || member.fault() != Fault.SLOT_LIMIT)
                .findFirst();
        Member lead = paging.orElse(news.get(0));
        Notification notification =
                latest.next(paging.isPresent(), lead.alert().rule(), text.firing(lead, news), next.alerts(), now);
        return new Incident(
                next,
                reported,
                notification,
                paging.isPresent() ? Optional.of(now) : paged,
                leadsWith(lead.alert(), notification));
    }

    private static Comparator<AlertRule> urgency() {
        return Comparator.comparing(AlertRule::severity).thenComparing(Comparator.naturalOrder());
    }

    /** The alert that opens the incident or makes it a page. It notifies even if another alert explains it. */
    private Optional<Member> escalation(AlertGroup next) {
        return next.members().stream()
                .filter(member -> latest.sequence() == 0 || !severity().isAtLeast(member.severity()))
                .min(Comparator.comparing(Member::severity));
    }

    /** Whether this is a symptom that closely follows a notification of at least its severity. */
    private boolean isExpected(Member member, Instant now) {
        Optional<Instant> notified = member.severity() == Severity.PAGE ? paged : Optional.of(latest.time());
        return member.fault().isSymptom()
                && notified.filter(time -> Incidents.isRecent(time, now)).isPresent();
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
        return new Incident(empty, history, latest.resolution(text, now), paged, ended);
    }
}
