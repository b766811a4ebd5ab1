package io.outboxcdc.operations.verify;

import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The time up to which a topic may have deleted records. An older row that Kafka lacks may still have been delivered.
 *
 * @param droppedUntil empty if no partition is truncated or compacted
 * @param reason names the topic, for a note
 */
record Retention(Optional<Instant> droppedUntil, String reason) {

    /** Clocks of databases, workers and brokers differ. */
    static final Duration CLOCK_SKEW = Duration.ofHours(1);

    static final Retention UNLIMITED = new Retention(Optional.empty(), "");

    static Retention of(
            TopicPartition partition, boolean beginWasDropped, Instant first, @Nullable Config config, Instant now) {
        if (value(config, TopicConfig.CLEANUP_POLICY_CONFIG).contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
            return new Retention(Optional.of(now), "topic " + partition.topic() + " is compacted");
        }
        if (!beginWasDropped) {
            return UNLIMITED;
        }
        Instant until = first;
        long kept = number(config, TopicConfig.RETENTION_MS_CONFIG);
        if (kept > 0 && number(config, TopicConfig.RETENTION_BYTES_CONFIG) == -1) {
            // Only records older than the retention time were deleted.
            Instant byTime = now.minusMillis(Math.min(kept, now.toEpochMilli()));
            until = byTime.isBefore(first) ? byTime : first;
        }
        return new Retention(
                Optional.of(until.plus(CLOCK_SKEW)), "partition " + partition + " has dropped its oldest records");
    }

    /** Microseconds since 1970, as the ledger compares them. */
    long micros() {
        return droppedUntil.map(until -> until.toEpochMilli() * 1_000).orElse(Long.MIN_VALUE);
    }

    Retention worse(Retention other) {
        return other.micros() > micros() ? other : this;
    }

    private static String value(@Nullable Config config, String name) {
        ConfigEntry entry = config == null ? null : config.get(name);
        return entry == null || entry.value() == null ? "" : entry.value();
    }

    private static long number(@Nullable Config config, String name) {
        String text = value(config, name);
        return text.isEmpty() ? 0 : Long.parseLong(text);
    }
}
