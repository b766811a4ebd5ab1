package io.outboxcdc.monitor.internal.incident;

import io.outboxcdc.health.internal.alert.Severity;

import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The recent faults of an incident, and which of them need no further notification.
 *
 * @param recent by {@link Member#faultKey()}
 * @param losses the objects that may have lost events at any time in the incident
 */
record FaultHistory(Map<String, Sighting> recent, List<Scope> losses) {

    static final FaultHistory NONE = new FaultHistory(Map.of(), List.of());

    /** {@code reported} is the highest severity that a notification has covered. */
    record Sighting(Fault fault, Scope scope, Instant last, boolean firing, Optional<Severity> reported) {

        /** A cause that returns is reported again. */
        private Sighting ended() {
            return new Sighting(fault, scope, last, false, reported.filter(any -> fault.isSecondary()));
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
        for (Member member : group.members()) {
            next.put(member.faultKey(), new Sighting(member.fault(), member.scope(), now, true, reported(member)));
        }
        Stream<Scope> losing = group.members().stream()
                .filter(member -> member.fault().losesEvents())
                .map(Member::scope);
        return new FaultHistory(
                next, Stream.concat(losses.stream(), losing).distinct().toList());
    }

    /** The most urgent alert of each fault that is neither reported nor explained by another. */
    List<Member> unreported(AlertGroup group) {
        Map<String, Member> found = new LinkedHashMap<>();
        for (Member member : group.members()) {
            boolean known = reported(member)
                    .filter(severity -> severity.isAtLeast(member.severity()))
                    .isPresent();
            if (!known
                    && !member.alert().clearing()
                    && recent.values().stream().noneMatch(other -> other.explains(member, group.subject()))) {
                found.putIfAbsent(member.faultKey(), member);
            }
        }
        return List.copyOf(found.values());
    }

    FaultHistory withReported(List<Member> members, Instant now) {
        Map<String, Sighting> next = new HashMap<>(recent);
        for (Member member : members) {
            next.put(
                    member.faultKey(),
                    new Sighting(member.fault(), member.scope(), now, true, Optional.of(member.severity())));
        }
        return new FaultHistory(next, losses);
    }

    private Optional<Severity> reported(Member member) {
        return Optional.ofNullable(recent.get(member.faultKey())).flatMap(Sighting::reported);
    }
}
