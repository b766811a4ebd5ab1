package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.alert.Fault;
import io.outboxcdc.monitor.alert.Alert;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The firing alerts that share a subject and a concern.
 *
 * @param opened when its first alert fired
 * @param affected the objects that have a firing alert, and the pipelines and slots that had one and do not deliver yet
 * @param members the cause first
 * @param outage when the subject was last seen to be unavailable; empty if it never was, and in older state files
 */
public record AlertGroup(
        String id,
        Scope subject,
        Fault.Concern concern,
        Instant opened,
        List<Scope> affected,
        List<Member> members,
        Optional<Instant> outage) {

    /** The id depends only on the subject and the first alert, so a monitor that is killed before it saves the group derives it again. */
    static AlertGroup open(Scope subject, Member first, Instant now) {
        String origin = subject + first.alert().key() + first.alert().since();
        String id =
                UUID.nameUUIDFromBytes(origin.getBytes(StandardCharsets.UTF_8)).toString();
        return new AlertGroup(id, subject, first.concern(), now, List.of(), List.of(), Optional.empty());
    }

    boolean isAbout(Fault.Concern other, Scope scope) {
        return concern == other && subject.equals(scope);
    }

    /** Whether this is an outage that has taken in the symptoms of another object. */
    boolean hasAbsorbed(Scope scope) {
        return !subject.equals(scope) && affected.contains(scope);
    }

    /** Whether its outage ended too long ago to explain a symptom. */
    boolean isOutageOver(Instant now) {
        return outage.filter(time -> !Incidents.isRecent(time, now)).isPresent();
    }

    /** {@code hasIncident} tests whether an object has a delivery incident of its own, which then waits for it instead. */
    AlertGroup with(List<Member> firing, SlotDependencies dependencies, Predicate<Scope> hasIncident, Instant now) {
        Stream<Scope> waiting = affected.stream()
                .filter(scope -> concern == Fault.Concern.DELIVERY && dependencies.awaitsDelivery(scope))
                .filter(scope -> scope.equals(subject) || !hasIncident.test(scope));
        boolean unavailable = dependencies.isUnavailable(subject)
                || firing.stream().anyMatch(member -> member.fault().isOutage());
        boolean absorbs = firing.stream().anyMatch(member -> !member.scope().equals(subject));
        return new AlertGroup(
                id,
                subject,
                concern,
                opened,
                Stream.concat(waiting, firing.stream().map(Member::scope))
                        .distinct()
                        .toList(),
                firing.stream().sorted(Member.CAUSE_FIRST).toList(),
                unavailable || (absorbs && outage.isEmpty()) ? Optional.of(now) : outage);
    }

    /** The members whose condition still holds. */
    Stream<Member> active() {
        return members.stream().filter(member -> !member.alert().clearing());
    }

    public List<Alert> alerts() {
        return members.stream().map(Member::alert).toList();
    }
}
