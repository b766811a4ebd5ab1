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
 * Up to when a topic may have dropped records. A row that was not seen and is older may have been delivered and
 * dropped, so that nothing can be said about it.
 *
 * @param droppedUntil empty when every partition still begins at its first record, and none is compacted
 * @param reason which topic it is, for a person; empty when there is none
 */
record Retention(Optional<Instant> droppedUntil, String reason) {

    /** Clocks of databases, workers and brokers differ. */
    static final Duration CLOCKS = Duration.ofHours(1);

    static final Retention OF_ALL = new Retention(Optional.empty(), "");

    static Retention of(
            TopicPartition partition, boolean beginWasDropped, Instant first, @Nullable Config config, Instant now) {
        if (value(config, TopicConfig.CLEANUP_POLICY_CONFIG).contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
            return new Retention(Optional.of(now), "topic " + partition.topic() + " is compacted");
        }
        if (!beginWasDropped) {
            return OF_ALL;
        }
        Instant until = first;
        long kept = number(config, TopicConfig.RETENTION_MS_CONFIG);
        if (kept > 0 && number(config, TopicConfig.RETENTION_BYTES_CONFIG) == -1) {
            // Dropped were only records older than that, however late the next one came.
            Instant byTime = now.minusMillis(Math.min(kept, now.toEpochMilli()));
            until = byTime.isBefore(first) ? byTime : first;
        }
        return new Retention(
                Optional.of(until.plus(CLOCKS)), "partition " + partition + " has dropped its oldest records");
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
