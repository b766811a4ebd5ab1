package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.alert.Fault;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.incident.News.PostponedAlerts;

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
        List<AlertGroup> next = Grouping.after(groups, alerts, dependencies, now);
        PostponedAlerts postponed = PostponedAlerts.of(open.values(), next, now);
        return next.stream()
                .map(group -> Optional.ofNullable(open.get(group.id()))
                        .orElseGet(() -> Incident.before(group, now))
                        .after(group, next, postponed.within(group), new IncidentText(group, dependencies), now))
                .toList();
    }

    /** A time in the future means that the clock was set back, which must not silence anything. */
    static boolean isRecent(Instant time, Instant now) {
        return Duration.between(time, now).abs().compareTo(SETTLING) < 0;
    }

    /** Assigns the firing alerts of one sample to groups. */
    private static final class Grouping {

        private final List<AlertGroup> groups;
        private final SlotDependencies dependencies;
        private final Instant now;

        /** The previous sample's scopes and groups, by the alert's key. */
        private final Map<String, Scope> scopes = new HashMap<>();

        private final Map<String, AlertGroup> owners = new HashMap<>();

        private Grouping(List<AlertGroup> previous, SlotDependencies dependencies, Instant now) {
            this.groups = new ArrayList<>(previous);
            this.dependencies = dependencies;
            this.now = now;
            for (AlertGroup group : previous) {
                for (Member member : group.members()) {
                    scopes.put(member.alert().key(), member.scope());
                    owners.put(member.alert().key(), group);
                }
            }
        }

        /** The previous groups with their current members, followed by the new groups. */
        static List<AlertGroup> after(
                List<AlertGroup> previous, List<Alert> alerts, SlotDependencies dependencies, Instant now) {
            return new Grouping(previous, dependencies, now).assign(alerts);
        }

        private List<AlertGroup> assign(List<Alert> alerts) {
            List<Member> firing = alerts.stream()
                    .filter(alert -> alert.resolved().isEmpty())
                    .map(alert -> new Member(alert, scopeOf(alert)))
                    .sorted(Comparator.comparing(Member::isSecondary).thenComparing(Member.CAUSE_FIRST))
                    .toList();
            Map<String, List<Member>> members = new HashMap<>();
            for (Member member : firing) {
                Scope subject = subjectOf(member);
                AlertGroup group = find(member.concern(), subject).orElseGet(() -> open(subject, member));
                members.computeIfAbsent(group.id(), id -> new ArrayList<>()).add(member);
            }
            return groups.stream()
                    .map(group -> group.with(
                            members.getOrDefault(group.id(), List.of()),
                            dependencies,
                            scope -> find(Fault.Concern.DELIVERY, scope).isPresent(),
                            now))
                    .toList();
        }

        /** An alert keeps its scope, because an outage can hide which pipeline a slot or a connector belongs to. */
        private Scope scopeOf(Alert alert) {
            return alert.rule().fault().isFillingDisk()
                    ? scopeOfDisk(alert)
                    : scopes.computeIfAbsent(alert.key(), key -> dependencies.scopeOf(alert.labels()));
        }

        /** A disk's alerts belong to the slot that fills it. Once something else does, they move to the database, and stay there. */
        private Scope scopeOfDisk(Alert alert) {
            Scope database = Scope.of(alert.labels());
            List<Scope> filling = dependencies.fillingDiskOf(database.name());
            Optional<Scope> earlier = Optional.ofNullable(scopes.get(alert.key()))
                    .or(() -> groups.stream()
                            .flatMap(group -> group.members().stream())
                            .filter(member -> member.fault().isFillingDisk()
                                    && member.alert().labels().equals(alert.labels()))
                            .map(Member::scope)
                            .findFirst());
            boolean unchanged =
                    alert.clearing() || dependencies.unreadableDatabases().contains(database.name());
            return earlier.map(scope -> unchanged || filling.contains(scope) ? scope : database)
                    .or(() -> filling.stream().findFirst())
                    .orElse(database);
        }

        /** An outage holds the symptoms that it absorbed only while it can explain them. Any other alert stays in its group. */
        private Scope subjectOf(Member member) {
            Optional<AlertGroup> owner = Optional.ofNullable(
                            owners.get(member.alert().key()))
                    .filter(group -> group.concern() == member.concern());
            if (!member.isSecondary() || member.alert().clearing()) {
                return owner.map(AlertGroup::subject).orElse(member.scope());
            }
            if (dependencies.hasPermanentFailure(member.scope())) {
                return member.scope();
            }
            return owner.or(() -> groups.stream()
                            .filter(group -> group.hasAbsorbed(member.scope()))
                            .findFirst())
                    .map(group -> group.isOutageOver(now) ? member.scope() : group.subject())
                    .orElseGet(() -> subjectOfFirstSymptom(member.scope()));
        }

        /** An outage absorbs the symptoms that begin with it. A pipeline that failed earlier, or worked long after, has another cause. */
        private Scope subjectOfFirstSymptom(Scope scope) {
            return dependencies
                    .outageOf(scope)
                    .filter(any -> find(Fault.Concern.DELIVERY, scope).isEmpty())
                    .filter(source -> find(Fault.Concern.DELIVERY, source)
                            .map(group -> Incidents.isRecent(group.opened(), now))
                            .orElse(true))
                    .orElse(scope);
        }

        private Optional<AlertGroup> find(Fault.Concern concern, Scope subject) {
            return groups.stream()
                    .filter(group -> group.isAbout(concern, subject))
                    .findFirst();
        }

        private AlertGroup open(Scope subject, Member first) {
            AlertGroup group = AlertGroup.open(subject, first, now);
            groups.add(group);
            return group;
        }
    }
}
