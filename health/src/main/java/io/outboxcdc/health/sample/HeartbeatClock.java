package io.outboxcdc.health.sample;

import io.outboxcdc.health.state.KafkaFacts;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Converts a heartbeat's time from the worker's clock to the monitor's. If the monitor and the database disagree about the time,
 * the worker is taken to share the clock by which its heartbeat is younger, unless that puts it in the future. Not thread-safe.
 */
final class HeartbeatClock {

    private static final Duration TOLERANCE = Duration.ofSeconds(10);

    /** A heartbeat is converted once, so that its age only grows. */
    private record Converted(Instant sent, Instant local) {}

    private final Map<String, Converted> bySlot = new HashMap<>();

    /** {@code ahead} is how far the monitor's clock is ahead of the database's. */
    KafkaFacts convert(String slot, KafkaFacts facts, Instant now, Duration ahead) {
        Optional<Instant> local = facts.newestHeartbeat()
                .map(sent -> new Converted(sent, local(sent, now, ahead)))
                .map(next -> bySlot.merge(slot, next, (known, any) -> known.sent.equals(next.sent) ? known : next))
                .map(Converted::local);
        return new KafkaFacts(local, facts.deadLetters(), facts.recentDeadLetters());
    }

    private static Instant local(Instant sent, Instant now, Duration ahead) {
        Instant byDatabase = sent.plus(ahead);
        Instant latest = now.plus(TOLERANCE);
        if (ahead.abs().compareTo(TOLERANCE) <= 0 || byDatabase.isAfter(latest)) {
            return sent;
        }
        return sent.isAfter(latest) || byDatabase.isAfter(sent) ? byDatabase : sent;
    }
}
