package io.outboxcdc.health.metric;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.KafkaFacts;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Each slot's heartbeats and dead letters over time. Not thread-safe. */
public final class KafkaHistory {

    private static final double MILLIS = 1000;

    private final Map<String, Instant> heartbeats = new HashMap<>();
    private final Map<String, KafkaFacts> latest = new HashMap<>();
    private final Map<String, String> intervals = new HashMap<>();

    /** Part of the state file, by slot. {@code intervals} holds {@code heartbeat.interval.ms}. */
    public record Saved(
            Map<String, Instant> heartbeats, Map<String, KafkaFacts> latest, Map<String, String> intervals) {}

    public Saved save() {
        return new Saved(Map.copyOf(heartbeats), Map.copyOf(latest), Map.copyOf(intervals));
    }

    /** Restores the previous run's state. The monitor's downtime, {@code away}, does not count towards a heartbeat's age. */
    public void restore(Saved saved, Duration away) {
        saved.heartbeats().forEach((key, seen) -> heartbeats.put(key, seen.plus(away)));
        latest.putAll(saved.latest());
        intervals.putAll(saved.intervals());
    }

    /**
     * Adds a sample. Until a heartbeat is seen, the heartbeat age counts from the first sample. The age stays 0 unless heartbeats
     * are known to be enabled.
     */
    public void take(HealthSample healthSample) {
        for (SlotStatus slot : healthSample.slots()) {
            if (slot.observation().kafka().isEmpty()) {
                continue;
            }
            String key = slot.expected().key();
            Optional<KafkaFacts> facts = slot.observation().kafka().get().value();
            // Keeps the last interval while Connect is unavailable.
            slot.observation()
                    .connectorFacts()
                    .map(ConnectorFacts::pipeline)
                    .map(pipeline -> pipeline.sendsHeartbeats()
                            ? pipeline.settings().keyword("heartbeat.interval.ms", "0")
                            : "0")
                    .ifPresent(interval -> intervals.put(key, interval));
            boolean none = "0".equals(intervals.getOrDefault(key, "0"))
                    || slot.observation().recovery().isPresent();
            (none ? Optional.of(healthSample.time()) : facts.flatMap(KafkaFacts::newestHeartbeat))
                    .ifPresentOrElse(
                            seen -> heartbeats.put(
                                    key,
                                    slot.observation()
                                            .idleUntil()
                                            .filter(until -> hasHeartbeatQuery(slot) && until.isAfter(seen))
                                            .orElse(seen)),
                            () -> heartbeats.putIfAbsent(key, healthSample.time()));
            facts.ifPresent(seen -> latest.put(key, seen));
        }
    }

    double heartbeatAge(String key, Instant now) {
        Instant beat = heartbeats.getOrDefault(key, now);
        return Math.max(0, Duration.between(beat, now).toMillis() / MILLIS);
    }

    long deadLetters(String key) {
        return Optional.ofNullable(latest.get(key)).map(KafkaFacts::deadLetters).orElse(0L);
    }

    long deadLettersRecently(String key, Instant now) {
        return Optional.ofNullable(latest.get(key))
                .map(seen -> seen.deadLettersRecently(now))
                .orElse(0L);
    }

    /** Such a connector is idle only during a recovery, which sends no heartbeats. */
    private static boolean hasHeartbeatQuery(SlotStatus slot) {
        return slot.observation()
                .connectorFacts()
                .filter(facts -> !facts.lacksHeartbeats())
                .isPresent();
    }
}
