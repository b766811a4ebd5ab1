package io.outboxcdc.monitor.incident;

import io.outboxcdc.monitor.alert.Alert;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
