package io.outboxcdc.monitor.alert;

import io.outboxcdc.monitor.delivery.Deliverable;
import io.outboxcdc.monitor.delivery.Destination;
import io.outboxcdc.monitor.delivery.RejectedContentException;
import io.outboxcdc.sql.internal.Backoff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the notifications for one receiver. An alert is sent when it fires, when its cause changes and when it resolves, in
 * one message per group. A failed message is retried even if the alert has resolved, and both sent and pending alerts survive a
 * restart. Thread-safe, because samples arrive during a send.
 */
public final class NotificationQueue<T extends Deliverable<T>> {

    private static final Logger LOG = LoggerFactory.getLogger(NotificationQueue.class);

    /** The maximum backoff. It is short, because it also delays new alerts. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(5), LONGEST_PAUSE);
    private static final Duration REPEAT = Duration.ofMinutes(1);

    private final Destination<T> receiver;
    private final InstantSource clock;
    private final Map<String, String> told = new HashMap<>();
    private final Map<String, T> begun = new LinkedHashMap<>();
    private final Map<String, T> ended = new LinkedHashMap<>();

    /** Why the last message of each group failed. */
    private final Map<String, String> refused = new HashMap<>();
    /** When each group was last sent. */
    private final Map<String, Instant> toldAt = new HashMap<>();

    /** When a message with each alert was last rejected for its content. Such an alert is retried alone. */
    private final Map<String, Instant> rejectedAt = new HashMap<>();

    private List<T> current = List.of();
    private int failures;
    private Instant notBefore = Instant.EPOCH;

    private record Message<T>(String group, List<T> alerts) {}

    /**
     * The state that survives a restart.
     *
     * @param told the cause last sent for each firing alert, by the alert's key
     * @param waiting the firing and resolved alerts that have not been sent yet
     */
    public record Saved<T>(Map<String, String> told, List<T> waiting) {

        /** The state of a new receiver. */
        public static <T> Saved<T> none() {
            return new Saved<>(Map.of(), List.of());
        }
    }

    /** Tracks notifications for this receiver. */
    public NotificationQueue(Destination<T> receiver, InstantSource clock) {
        this.receiver = receiver;
        this.clock = clock;
    }

    /** The receiver's name. */
    public String name() {
        return receiver.name();
    }

    /** Why the receiver has not accepted a message that is still due. */
    public synchronized Optional<String> failure() {
        return refused.values().stream().findFirst();
    }

    /** What has to survive a restart. */
    public synchronized Saved<T> save() {
        List<T> waiting = new ArrayList<>(begun.values());
        waiting.addAll(ended.values());
        return new Saved<>(Map.copyOf(told), waiting);
    }

    /** Restores the previous run's state. */
    public synchronized void restore(Saved<T> saved) {
        told.putAll(saved.told());
        saved.waiting().forEach(alert -> (alert.resolved().isPresent() ? ended : begun).put(alert.key(), alert));
    }

    /**
     * Records the result of a sample.
     *
     * @param alerts the firing alerts, and those that have just resolved
     */
    public synchronized void take(List<T> alerts) {
        current = alerts;
        Set<String> known = new HashSet<>();
        for (T alert : alerts) {
            String key = alert.key();
            known.add(key);
            if (alert.resolved().isEmpty()) {
                ended.remove(key);
                if (alert.reason().equals(told.get(key))) {
                    begun.remove(key);
                } else {
                    begun.merge(key, alert, (unsent, next) -> next.replaces(unsent) ? next : unsent);
                }
            } else if (told.containsKey(key) || begun.containsKey(key)) {
                ended.put(key, alert);
            }
        }
        known.addAll(ended.keySet());
        // Forget alerts that a configuration change removed, or they would count as sent when they fire again.
        told.keySet().retainAll(known);
        begun.keySet().retainAll(known);
        rejectedAt.keySet().retainAll(known);
        Set<String> groups = Stream.concat(alerts.stream(), ended.values().stream())
                .map(Deliverable::group)
                .collect(Collectors.toSet());
        toldAt.keySet().retainAll(groups);
        refused.keySet().retainAll(groups);
    }

    /**
     * Sends one message, if one is due and the backoff after a failure has passed. Only one thread may call this.
     *
     * @return whether the receiver accepted a message, in which case more may be due
     */
    public boolean sendNext() {
        Optional<Message<T>> next = next();
        if (next.isEmpty()) {
            return false;
        }
        try {
            receiver.send(next.get().group(), next.get().alerts());
        } catch (IOException e) {
            refused(next.get(), e);
            return false;
        }
        taken(next.get());
        return true;
    }

    private synchronized Optional<Message<T>> next() {
        Instant now = clock.instant();
        if (now.isBefore(notBefore) && now.plus(LONGEST_PAUSE).isAfter(notBefore)) {
            return Optional.empty();
        }
        Map<String, List<T>> groups = due(
                current.stream().filter(alert -> isToRepeat(now, alert.group())).toList());
        // A message that is always refused must not block the others.
        return groups.entrySet().stream()
                .flatMap(group -> split(group.getKey(), group.getValue()))
                .min(Comparator.<Message<T>, Instant>comparing(message ->
                                rejectedAt.getOrDefault(message.alerts().get(0).key(), Instant.MIN))
                        .thenComparing(message -> refused.containsKey(message.group()))
                        .thenComparing(message -> toldAt.getOrDefault(message.group(), Instant.EPOCH)));
    }

    private Stream<Message<T>> split(String group, List<T> alerts) {
        return alerts.stream()
                .collect(Collectors.groupingBy(
                        alert -> rejectedAt.containsKey(alert.key()) ? alert.key() : "",
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values()
                .stream()
                .map(together -> new Message<>(group, together));
    }

    /**
     * Whether a group's alerts must be resent. This is also true after the clock moved back, because Alertmanager resolves alerts
     * that are not refreshed.
     */
    private boolean isToRepeat(Instant now, String group) {
        return receiver.wantsRepeats()
                && Duration.between(toldAt.getOrDefault(group, Instant.EPOCH), now)
                                .abs()
                                .compareTo(REPEAT)
                        >= 0;
    }

    private Map<String, List<T>> due(List<T> repeated) {
        Map<String, T> firing = new LinkedHashMap<>(begun);
        repeated.stream().filter(alert -> alert.resolved().isEmpty()).forEach(alert -> firing.put(alert.key(), alert));
        Map<String, List<T>> groups = Stream.concat(firing.values().stream(), ended.values().stream())
                .collect(Collectors.groupingBy(Deliverable::group, Collectors.toCollection(ArrayList::new)));
        groups.values()
                .forEach(list -> list.sort(
                        Comparator.comparing((T alert) -> alert.resolved().isPresent())
                                .thenComparing(alert -> alert.rule().severity())
                                .thenComparing(Deliverable::rule)));
        return groups;
    }

    private synchronized void refused(Message<T> message, IOException why) {
        Duration pause = BACKOFF.delay(++failures);
        notBefore = clock.instant().plus(pause);
        if (why instanceof RejectedContentException) {
            message.alerts().forEach(alert -> rejectedAt.put(alert.key(), clock.instant()));
        }
        refused.put(message.group(), String.valueOf(why.getMessage()));
        LOG.warn(
                "Failed to send {} alerts to the {}: {}. Retrying in {} s.",
                message.alerts().size(),
                receiver.name(),
                why.getMessage(),
                pause.toSeconds());
    }

    private synchronized void taken(Message<T> message) {
        failures = 0;
        refused.remove(message.group());
        toldAt.put(message.group(), clock.instant());
        for (T alert : message.alerts()) {
            rejectedAt.remove(alert.key());
            // A sample may have updated the same alert during the send.
            if (alert.resolved().isPresent()) {
                told.remove(alert.key());
                ended.remove(alert.key(), alert);
            } else {
                told.put(alert.key(), alert.reason());
                begun.computeIfPresent(alert.key(), (key, news) -> news.reason().equals(alert.reason()) ? null : news);
            }
        }
    }
}
