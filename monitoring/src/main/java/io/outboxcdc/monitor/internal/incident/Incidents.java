package io.outboxcdc.monitor.internal.incident;

import io.outboxcdc.monitor.alert.Alert;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Groups alerts into incidents, for the page and for notifications. */
public final class Incidents {

    /** The time in which the symptoms of one cause appear, or fade. It covers Connect's rebalance delay of five minutes. */
    static final Duration SETTLING = Duration.ofMinutes(10);

    private Incidents() {}

    /** A pure function from the previous sample's incidents to the open ones, and those that this sample resolved. */
    public static List<Incident> after(
            List<Incident> previous, List<Alert> alerts, SlotDependencies dependencies, Instant now) {
        Map<String, Incident> open = new HashMap<>();
        List<AlertGroup> groups = new ArrayList<>();
        for (Incident incident : previous) {
            if (incident.open()) {
                open.put(incident.id(), incident);
                groups.add(incident.group());
            }
        }
        return regroup(groups, alerts, dependencies, now).stream()
                .map(group -> Optional.ofNullable(open.get(group.id()))
                        .map(incident -> incident.after(group, dependencies, now))
                        .orElseGet(() -> Incident.of(group, dependencies, now)))
                .toList();
    }

    /** A time in the future means that the clock was set back, which must not silence anything. */
    static boolean isRecent(Instant time, Instant now) {
        return Duration.between(time, now).abs().compareTo(SETTLING) < 0;
    }

    private static List<AlertGroup> regroup(
            List<AlertGroup> previous, List<Alert> alerts, SlotDependencies dependencies, Instant now) {
        // An alert keeps its scope, because an outage can hide which pipeline a slot or a connector belongs to.
        Map<String, Scope> scopes = new HashMap<>();
        previous.forEach(group ->
                group.members().forEach(member -> scopes.put(member.alert().key(), member.scope())));
        List<Member> firing = alerts.stream()
                .filter(alert -> alert.resolved().isEmpty())
                .map(alert -> new Member(
                        alert, scopes.computeIfAbsent(alert.key(), key -> dependencies.scopeOf(alert.labels()))))
                .sorted(Comparator.comparing((Member member) -> member.fault().isSecondary())
                        .thenComparing(Member.CAUSE_FIRST))
                .toList();

        List<AlertGroup> groups = new ArrayList<>(previous);
        Map<String, List<Member>> members = new HashMap<>();
        for (Member member : firing) {
            Scope subject = subjectOf(member, groups, dependencies, now);
            Optional<AlertGroup> existing = find(groups, member, subject);
            AlertGroup group = existing.orElseGet(() -> AlertGroup.open(subject, member, now));
            if (existing.isEmpty()) {
                groups.add(group);
            }
            members.computeIfAbsent(group.id(), id -> new ArrayList<>()).add(member);
        }
        return groups.stream()
                .map(group -> group.with(members.getOrDefault(group.id(), List.of()), dependencies))
                .toList();
    }

    /** An outage absorbs the symptoms that begin with it. A pipeline that failed earlier, or worked long after, has another cause. */
    private static Scope subjectOf(Member member, List<AlertGroup> groups, SlotDependencies dependencies, Instant now) {
        if (!member.fault().isSecondary()
                || find(groups, member, member.scope()).isPresent()) {
            return member.scope();
        }
        return dependencies
                .outageOf(member.scope())
                .filter(source -> find(groups, member, source)
                        .map(group -> isRecent(group.opened(), now))
                        .orElse(true))
                .orElse(member.scope());
    }

    private static Optional<AlertGroup> find(List<AlertGroup> groups, Member member, Scope scope) {
        return groups.stream()
                .filter(group -> group.covers(member.fault().concern(), scope))
                .findFirst();
    }
}
