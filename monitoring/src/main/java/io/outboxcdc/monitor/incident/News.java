package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.alert.Fault;
import io.outboxcdc.health.alert.Severity;
import io.outboxcdc.monitor.alert.Alert;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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
}
