package io.outboxcdc.admin.internal.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * What a reader of Kafka has seen of a connector.
 *
 * @param newestHeartbeat the time in the newest heartbeat record that a read_committed reader got
 * @param deadLetters records in the dead-letter topic since {@link #RECENTLY} before the monitor first looked
 * @param recentDeadLetters how many of them came when, for those that may still be news
 */
public record KafkaFacts(Optional<Instant> newestHeartbeat, long deadLetters, Map<Instant, Long> recentDeadLetters) {

    /** How long dead letters are news, also to a monitor that was started after they came. */
    public static final Duration RECENTLY = Duration.ofMinutes(10);

    /** Of a connector of which nothing was heard. */
    public static final KafkaFacts NONE = new KafkaFacts(Optional.empty(), 0, Map.of());

    /** Dead letters that are news at that time. */
    public long deadLettersRecently(Instant now) {
        Instant begin = now.minus(RECENTLY);
        return recentDeadLetters.entrySet().stream()
                .filter(entry -> entry.getKey().isAfter(begin))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }
}
