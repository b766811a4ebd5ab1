package io.outboxcdc.monitor.internal.incident;

import io.outboxcdc.monitor.alert.Alert;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The firing alerts that share a subject and a concern.
 *
 * @param opened when its first alert fired
 * @param affected the objects that have a firing alert, and the pipelines and slots that had one and do not deliver yet
 * @param members the cause first
 */
public record AlertGroup(
        String id, Scope subject, Fault.Concern concern, Instant opened, List<Scope> affected, List<Member> members) {

    /** The id depends only on the first alert, so a monitor that is killed before it saves the group derives it again. */
    static AlertGroup open(Scope subject, Member first, Instant now) {
        String origin = first.alert().key() + first.alert().since();
        String id =
                UUID.nameUUIDFromBytes(origin.getBytes(StandardCharsets.UTF_8)).toString();
        return new AlertGroup(id, subject, first.fault().concern(), now, List.of(), List.of());
    }

    boolean covers(Fault.Concern other, Scope scope) {
        return concern == other && (subject.equals(scope) || affected.contains(scope));
    }

    AlertGroup with(List<Member> firing, SlotDependencies dependencies) {
        Stream<Scope> waiting = affected.stream()
                .filter(scope -> concern == Fault.Concern.DELIVERY && dependencies.awaitsDelivery(scope));
        return new AlertGroup(
                id,
                subject,
                concern,
                opened,
                Stream.concat(waiting, firing.stream().map(Member::scope))
                        .distinct()
                        .toList(),
                firing.stream().sorted(Member.CAUSE_FIRST).toList());
    }

    public List<Alert> alerts() {
        return members.stream().map(Member::alert).toList();
    }
}
