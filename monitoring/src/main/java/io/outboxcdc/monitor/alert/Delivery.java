package io.outboxcdc.monitor.alert;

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
 * What one receiver has to be told: each alert once when it begins, once when it goes on for another reason, and once when it
 * ends, in one message for each group. What is not taken is sent again, also when it is over by then; what was taken, and what
 * was not, is remembered over a restart. Thread-safe: samples bring news while the receiver is told.
 */
public final class Delivery {

    private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);

    /** Short, since a new alert waits it out too, whatever it was that the receiver did not take before. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(5), LONGEST_PAUSE);
    private static final Duration REPEAT = Duration.ofMinutes(1);

    private final Receiver receiver;
    private final InstantSource clock;
    private final Map<String, String> told = new HashMap<>();
    private final Map<String, Alert> begun = new LinkedHashMap<>();
    private final Map<String, Alert> ended = new LinkedHashMap<>();
    private final Set<String> refused = new HashSet<>();
    /** When each group was told last. */
    private final Map<String, Instant> toldAt = new HashMap<>();

    private List<Alert> current = List.of();
    private int failures;
    private Instant notBefore = Instant.EPOCH;

    private record Message(String group, List<Alert> alerts) {}

    /**
     * What has to survive a restart.
     *
     * @param told keys of the alerts that the receiver knows of and takes for going on, with the reason that it knows
     * @param waiting beginnings and ends that it does not know of yet
     */
    public record Saved(Map<String, String> told, List<Alert> waiting) {

        /** Of a receiver that was not there before. */
        public static final Saved NONE = new Saved(Map.of(), List.of());
    }

    /** What this receiver is to be told. */
    public Delivery(Receiver receiver, InstantSource clock) {
        this.receiver = receiver;
        this.clock = clock;
    }

    /** The receiver's name. */
    public String name() {
        return receiver.name();
    }

    /** What has to survive a restart. */
    public synchronized Saved save() {
        List<Alert> waiting = new ArrayList<>(begun.values());
        waiting.addAll(ended.values());
        return new Saved(Map.copyOf(told), waiting);
    }

    /** Goes on where a former run ended. */
    public synchronized void restore(Saved saved) {
        told.putAll(saved.told());
        saved.waiting().forEach(alert -> (alert.resolved().isPresent() ? ended : begun).put(alert.key(), alert));
    }

    /**
     * Notes what a sample has found.
     *
     * @param alerts all that go on, and those that have just ended
     */
    public synchronized void take(List<Alert> alerts) {
        current = alerts;
        Set<String> known = new HashSet<>();
        for (Alert alert : alerts) {
            String key = alert.key();
            known.add(key);
            if (alert.resolved().isEmpty()) {
                ended.remove(key);
                if (alert.reason().equals(told.get(key))) {
                    begun.remove(key);
                } else {
                    begun.put(key, alert);
                }
            } else if (told.containsKey(key) || begun.containsKey(key)) {
                ended.put(key, alert);
            }
        }
        known.addAll(ended.keySet());
        // What a change of the configuration has ended without a word would be taken for told when it comes again.
        told.keySet().retainAll(known);
        begun.keySet().retainAll(known);
    }

    /**
     * Sends one message, if one is due: not before a pause is over after a message that was not taken. To be called by one
     * thread.
     *
     * @return whether one was taken; there may be more then
     */
    public boolean sendNext() {
        Optional<Message> next = next();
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

    private synchronized Optional<Message> next() {
        Instant now = clock.instant();
        if (now.isBefore(notBefore) && now.plus(LONGEST_PAUSE).isAfter(notBefore)) {
            return Optional.empty();
        }
        Map<String, List<Alert>> groups = due(
                current.stream().filter(alert -> isToRepeat(now, alert.group())).toList());
        // One message that is refused for good must not hold up those about other databases.
        return groups.entrySet().stream()
                .min(Comparator.<Map.Entry<String, List<Alert>>, Boolean>comparing(
                                group -> refused.contains(group.getKey()))
                        .thenComparing(group -> toldAt.getOrDefault(group.getKey(), Instant.EPOCH)))
                .map(group -> new Message(group.getKey(), group.getValue()));
    }

    /** Also after the clock was set back, since Alertmanager ends what it does not hear of. */
    private boolean isToRepeat(Instant now, String group) {
        return receiver.wantsRepeats()
                && Duration.between(toldAt.getOrDefault(group, Instant.EPOCH), now)
                                .abs()
                                .compareTo(REPEAT)
                        >= 0;
    }

    private Map<String, List<Alert>> due(List<Alert> repeated) {
        Map<String, Alert> firing = new LinkedHashMap<>(begun);
        repeated.stream().filter(alert -> alert.resolved().isEmpty()).forEach(alert -> firing.put(alert.key(), alert));
        Map<String, List<Alert>> groups = Stream.concat(firing.values().stream(), ended.values().stream())
                .collect(Collectors.groupingBy(Alert::group, Collectors.toCollection(ArrayList::new)));
        groups.values()
                .forEach(list -> list.sort(
                        Comparator.comparing((Alert alert) -> alert.resolved().isPresent())
                                .thenComparing(alert -> alert.rule().severity())
                                .thenComparing(Alert::rule)));
        return groups;
    }

    private synchronized void refused(Message message, IOException why) {
        Duration pause = BACKOFF.delay(++failures);
        notBefore = clock.instant().plus(pause);
        refused.add(message.group());
        LOG.warn(
                "Failed to send {} alerts to the {}: {}. Retrying in {} s.",
                message.alerts().size(),
                receiver.name(),
                why.getMessage(),
                pause.toSeconds());
    }

    private synchronized void taken(Message message) {
        failures = 0;
        refused.remove(message.group());
        toldAt.put(message.group(), clock.instant());
        for (Alert alert : message.alerts()) {
            // A sample may have brought other news of the same alert meanwhile.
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
