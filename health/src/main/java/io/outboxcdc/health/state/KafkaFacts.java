package io.outboxcdc.health.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A connector's committed heartbeats and dead letters.
 *
 * @param deadLetters counted from {@link #RECENTLY} before the monitor started
 * @param recentDeadLetters counts by arrival time
 */
public record KafkaFacts(Optional<Instant> newestHeartbeat, long deadLetters, Map<Instant, Long> recentDeadLetters) {

    public static final Duration RECENTLY = Duration.ofMinutes(10);

    public static final KafkaFacts NONE = new KafkaFacts(Optional.empty(), 0, Map.of());

    public long deadLettersRecently(Instant now) {
        Instant begin = now.minus(RECENTLY);
        return recentDeadLetters.entrySet().stream()
                .filter(entry -> entry.getKey().isAfter(begin))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }
}
