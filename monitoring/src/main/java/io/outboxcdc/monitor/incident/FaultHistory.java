package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.alert.Fault;
import io.outboxcdc.health.alert.Severity;

import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The recent faults of an incident, and which of them need no further notification.
 *
 * @param recent by {@link Member#faultKey()}
 * @param losses the objects that may have lost events at any time in the incident
 */
record FaultHistory(Map<String, Sighting> recent, List<Scope> losses) {

    static final FaultHistory NONE = new FaultHistory(Map.of(), List.of());

    /**
     * A fault as it was last seen.
     *
     * @param reported the highest severity that a notification has named
     * @param causes why its tasks failed, or why the recovery service waits; empty for other faults, and in older state files
     */
    record Sighting(
            Fault fault,
            Scope scope,
            Instant last,
            boolean firing,
            Optional<Severity> reported,
            Optional<Set<String>> causes) {

        /** A cause that returns is reported again. */
        private Sighting ended() {
            return new Sighting(fault, scope, last, false, reported.filter(any -> fault.isSecondary()), causes);
        }

        private Sighting reportedAs(Severity severity) {
            return new Sighting(fault, scope, last, firing, Optional.of(severity), causes);
        }

        private boolean explains(Member member, Scope subject) {
            return fault.explains().contains(member.fault())
                    && (firing || member.fault().isSymptom())
                    && (scope.equals(member.scope()) || scope.equals(subject));
        }
    }

    FaultHistory after(AlertGroup group, Instant now) {
        Map<String, Sighting> next = new HashMap<>();
        recent.forEach((key, sighting) -> {
            if (Incidents.isRecent(sighting.last, now)) {
                next.put(key, sighting.ended());
            }
        });
        group.members().stream()
                .collect(Collectors.groupingBy(Member::faultKey))
                .forEach((key, members) -> next.put(key, sighting(members, now)));
        Stream<Scope> losing = group.members().stream()
                .filter(member -> member.fault().losesEvents())
                .map(Member::scope);
        return new FaultHistory(
                next, Stream.concat(losses.stream(), losing).distinct().toList());
    }

    /** The most urgent alert of each fault, and of each cause of a task's failure, that is neither reported nor explained. */
    List<Member> unreported(AlertGroup group) {
        Map<String, Member> found = new LinkedHashMap<>();
        for (Member member : group.members()) {
            boolean known = reported(member)
                    .filter(severity -> severity.isAtLeast(member.severity()))
                    .isPresent();
            if (!known
                    && !member.alert().clearing()
                    && recent.values().stream().noneMatch(other -> other.explains(member, group.subject()))) {
                String cause =
                        member.fault() == Fault.FAILED_TASK ? member.alert().reason() : "";
                found.putIfAbsent(member.faultKey() + cause, member);
            }
        }
        return List.copyOf(found.values());
    }

    FaultHistory withReported(List<Member> members) {
        Map<String, Sighting> next = new HashMap<>(recent);
        for (Member member : members) {
            next.computeIfPresent(member.faultKey(), (key, sighting) -> sighting.reportedAs(member.severity()));
        }
        return new FaultHistory(next, losses);
    }

    /** A task that fails for another reason needs another remedy, so it is no longer reported. Nor is a loss whose recovery now waits. */
    private Sighting sighting(List<Member> ofOneFault, Instant now) {
        Member first = ofOneFault.get(0);
        Optional<Set<String>> causes =
                Set.of(Fault.FAILED_TASK, Fault.SLOT_LOSS, Fault.MISSING_EVENTS).contains(first.fault())
                        ? Optional.of(ofOneFault.stream()
                                .map(member -> member.alert().reason())
                                .filter(reason -> !reason.isEmpty())
                                .collect(Collectors.toSet()))
                        : Optional.empty();
        boolean hasNewCause = Optional.ofNullable(recent.get(first.faultKey()))
                .flatMap(Sighting::causes)
                .filter(known -> !known.containsAll(causes.orElse(Set.of())))
                .isPresent();
        return new Sighting(
                first.fault(), first.scope(), now, true, hasNewCause ? Optional.empty() : reported(first), causes);
    }

    private Optional<Severity> reported(Member member) {
        return Optional.ofNullable(recent.get(member.faultKey())).flatMap(Sighting::reported);
    }
}
