package io.outboxcdc.monitor.incident;

import io.outboxcdc.monitor.alert.Alert;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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
}
