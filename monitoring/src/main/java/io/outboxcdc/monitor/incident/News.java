package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.alert.Fault;
import io.outboxcdc.health.alert.Severity;
import io.outboxcdc.health.state.EscalationPolicy;
import io.outboxcdc.monitor.alert.Alert;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which alerts of an incident need a notification now, and whether it pages. A symptom can wait for the next
 * notification, but an alert of severity page waits less than ten minutes, and a deadline never waits.
 *
 * @param before the incident as of the previous sample
 * @param unreported the faults that are neither reported nor explained by another
 */
record News(
        Incident before,
        AlertGroup group,
        List<Member> unreported,
        PostponedAlerts postponed,
        Optional<AnnouncedLimit> limit,
        Instant now) {

    /** The most urgent first; empty if no notification is due. */
    List<Member> due() {
        Stream<Member> overdue = group.active()
                .filter(member -> postponed.isOverdue(member, now))
                .filter(member -> member.severity() == Severity.PAGE || unreported.contains(member));
        return Stream.of(
                        escalation().stream(),
                        newDeadlines(),
                        unreported.stream().filter(member -> !isExpected(member)),
                        overdue)
                .flatMap(Function.identity())
                .distinct()
                .toList();
    }

    /** Whether a member that is {@linkplain #due due} pages. An operator who was paged for its cause gets an update instead. */
    boolean pages(Member member) {
        if (member.severity() != Severity.PAGE || before.paged().isEmpty()) {
            return member.severity() == Severity.PAGE;
        }
        boolean pagedAlertFires = group.active()
                .anyMatch(other -> other.severity() == Severity.PAGE
                        && postponed.since(other).isEmpty());
        if ((member.fault() == Fault.CRITICAL_RETENTION || member.fault() == Fault.STALL) && hasToldTimeLeft(member)) {
            return false;
        }
        if (member.isDeadline() && limit.filter(AnnouncedLimit::hasReturned).isPresent()) {
            return member.fault() != Fault.SLOT_LIMIT;
        }
        return unreported.contains(member)
                && member.fault() != Fault.SLOT_LIMIT
                && !(isExpected(member) && pagedAlertFires);
    }

    /** A forecast that pages says more than the slot's lag, or the share of the disk that it has used. */
    private boolean hasToldTimeLeft(Member member) {
        return group.active()
                .filter(other -> other.scope().equals(member.scope())
                        && postponed.since(other).isEmpty())
                .anyMatch(other -> other.alert().rule().isForecast() && other.severity() == Severity.PAGE);
    }

    /** The alert that opens the incident or makes it a page. It notifies even if another alert explains it. */
    private Optional<Member> escalation() {
        return group.members().stream()
                .filter(member ->
                        before.latest().sequence() == 0 || !before.severity().isAtLeast(member.severity()))
                .min(Comparator.comparing(Member::severity));
    }

    /** The limits for which the last notification gave no time left, or far too much. */
    private Stream<Member> newDeadlines() {
        if (limit.filter(told -> told.needsCorrection(now)).isPresent()) {
            return group.active().filter(Member::isDeadline);
        }
        List<Alert> named = before.latest().alerts().stream()
                .filter(alert -> !alert.clearing())
                .toList();
        Set<String> announced = group.members().stream()
                .filter(member -> member.isDeadline() && named.stream().anyMatch(member::continues))
                .map(Member::faultKey)
                .collect(Collectors.toSet());
        return group.active().filter(member -> member.isDeadline() && !announced.contains(member.faultKey()));
    }

    /** Whether this is a symptom that began soon after a notification of at least its severity, and is still unnamed. */
    private boolean isExpected(Member member) {
        Optional<Instant> notified = member.severity() == Severity.PAGE
                ? before.paged()
                : Optional.of(before.latest().time());
        return member.fault().isSymptom()
                && postponed
                        .since(member)
                        .flatMap(began -> notified.filter(time -> Incidents.isRecent(time, began)))
                        .isPresent();
    }

    /**
     * When the last notification said that a limit would be reached. A batch job can bring that much closer while the same alert fires.
     *
     * @param overtaken since when the limit has been near, and much closer than expected
     * @param receded when the limit was last hours away, as after a burst; empty if it has not been, and in older state files
     */
    record AnnouncedLimit(Instant time, Optional<Instant> overtaken, Optional<Instant> receded) {

        /** Outlasts a single burst of WAL, which distorts the forecast. */
        private static final Duration CONFIRMED_AFTER = Duration.ofSeconds(15);

        /** Empty without a forecast. */
        static Optional<AnnouncedLimit> of(OptionalDouble secondsLeft, Instant now) {
            return secondsLeft.stream()
                    .mapToObj(seconds -> new AnnouncedLimit(
                                    now.plusSeconds((long) seconds), Optional.empty(), Optional.empty())
                            .after(secondsLeft, now))
                    .findFirst();
        }

        AnnouncedLimit after(OptionalDouble secondsLeft, Instant now) {
            double left = secondsLeft.orElse(Double.POSITIVE_INFINITY);
            boolean muchCloser = EscalationPolicy.isImminent(secondsLeft)
                    && now.plusSeconds((long) left).plus(Incidents.SETTLING).isBefore(time);
            boolean returns = receded.isPresent() && left < EscalationPolicy.EMERGENCY.seconds();
            // The forecast of a client that still advances can swing, which says nothing until the announced time has
            // passed.
            boolean recedes = secondsLeft.isPresent()
                    && isFar(left)
                    && (now.isAfter(time)
                            || isFar((double) Duration.between(now, time).toSeconds()));
            return new AnnouncedLimit(
                    time,
                    muchCloser || returns ? Optional.of(overtaken.orElse(now)) : Optional.empty(),
                    recedes ? Optional.of(now) : receded);
        }

        private static boolean isFar(double seconds) {
            return seconds > EscalationPolicy.ACT.seconds();
        }

        /** Whether the limit is near again, after a time in which it could wait. Its alert has kept firing, and cannot say so. */
        boolean hasReturned() {
            return receded.isPresent() && overtaken.isPresent();
        }

        boolean needsCorrection(Instant now) {
            return overtaken
                    .filter(since -> Duration.between(since, now).abs().compareTo(CONFIRMED_AFTER) >= 0)
                    .isPresent();
        }
    }

    /**
     * The alerts that no notification has named since they fired, or since their cause changed.
     *
     * @param since when each began to wait, by its key
     */
    record PostponedAlerts(Map<String, Instant> since) {

        /** Leaves a minute of {@link Incidents#SETTLING} for the next sample and the delivery. */
        private static final Duration LONGEST_WAIT = Incidents.SETTLING.minusMinutes(1);

        /** The alerts that wait in this sample. An alert keeps its place when it moves to another incident. */
        static PostponedAlerts of(Collection<Incident> previous, List<AlertGroup> groups, Instant now) {
            Map<String, Alert> earlier = new HashMap<>();
            Map<String, Instant> waited = new HashMap<>();
            for (Incident incident : previous) {
                incident.group().alerts().forEach(alert -> earlier.put(alert.key(), alert));
                incident.postponed().ifPresent(postponed -> waited.putAll(postponed.since));
            }
            Map<String, Instant> waiting = new HashMap<>();
            groups.stream().flatMap(group -> group.members().stream()).forEach(member -> {
                String key = member.alert().key();
                Alert before = earlier.get(key);
                boolean unchanged = before != null
                        && member.continues(before)
                        && member.alert().reason().equals(before.reason());
                if (waited.containsKey(key) || !unchanged) {
                    waiting.put(key, waited.getOrDefault(key, now));
                }
            });
            return new PostponedAlerts(waiting);
        }

        PostponedAlerts within(AlertGroup group) {
            Map<String, Instant> waiting = new HashMap<>();
            group.members()
                    .forEach(member -> since(member)
                            .ifPresent(time -> waiting.put(member.alert().key(), time)));
            return new PostponedAlerts(waiting);
        }

        /** What remains after a notification, which names every alert whose condition holds. */
        PostponedAlerts afterNotification(AlertGroup group) {
            Map<String, Instant> waiting = new HashMap<>(since);
            group.active().forEach(member -> waiting.remove(member.alert().key()));
            return new PostponedAlerts(waiting);
        }

        Optional<Instant> since(Member member) {
            return Optional.ofNullable(since.get(member.alert().key()));
        }

        boolean isOverdue(Member member, Instant now) {
            return since(member)
                    .filter(time -> Duration.between(time, now).abs().compareTo(LONGEST_WAIT) >= 0)
                    .isPresent();
        }
    }
}
