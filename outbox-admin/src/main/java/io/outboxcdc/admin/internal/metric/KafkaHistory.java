package io.outboxcdc.admin.internal.metric;

import io.outboxcdc.admin.internal.sample.SlotStatus;
import io.outboxcdc.admin.internal.sample.Snapshot;
import io.outboxcdc.admin.internal.state.KafkaFacts;
import io.outboxcdc.admin.model.ConnectorSettings;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What was seen of each slot's heartbeats and dead letters over time. Not thread-safe. */
public final class KafkaHistory {

    private static final double MILLIS = 1000;

    private final Map<String, Instant> heartbeats = new HashMap<>();
    private final Map<String, KafkaFacts> latest = new HashMap<>();
    private final Map<String, String> intervals = new HashMap<>();

    /**
     * What goes into the state file.
     *
     * @param heartbeats the newest of each slot, as far as one has to come
     * @param latest what was last heard of each slot's connector
     * @param intervals how often each connector was told to send one
     */
    public record Saved(
            Map<String, Instant> heartbeats, Map<String, KafkaFacts> latest, Map<String, String> intervals) {}

    /** What has to survive a restart. */
    public Saved save() {
        return new Saved(Map.copyOf(heartbeats), Map.copyOf(latest), Map.copyOf(intervals));
    }

    /** Goes on where a former run ended. While no monitor ran nobody missed a heartbeat, so that time does not count. */
    public void restore(Saved saved, Duration away) {
        saved.heartbeats().forEach((key, seen) -> heartbeats.put(key, seen.plus(away)));
        latest.putAll(saved.latest());
        intervals.putAll(saved.intervals());
    }

    /**
     * Adds a sample. A slot whose heartbeat was never seen counts from the first sample on; a connector that has heartbeats
     * switched off, Debezium's default, owes none, and neither does one that nobody has seen yet.
     */
    public void take(Snapshot snapshot) {
        for (SlotStatus slot : snapshot.slots()) {
            if (slot.observation().kafka().isEmpty()) {
                continue;
            }
            String key = slot.expected().key();
            Optional<KafkaFacts> facts = slot.observation().kafka().get().value();
            // While Kafka Connect does not answer, it stays as it was.
            slot.observation()
                    .connectorFacts()
                    .map(connector -> new ConnectorSettings(connector.config()).keyword("heartbeat.interval.ms", "0"))
                    .ifPresent(interval -> intervals.put(key, interval));
            boolean none = "0".equals(intervals.getOrDefault(key, "0"));
            (none ? Optional.of(snapshot.time()) : facts.flatMap(KafkaFacts::newestHeartbeat))
                    .ifPresentOrElse(
                            seen -> heartbeats.put(key, seen), () -> heartbeats.putIfAbsent(key, snapshot.time()));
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
}
