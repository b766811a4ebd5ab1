package io.outboxcdc.router.internal.smt.topic;

import io.outboxcdc.sql.internal.task.RouterDefaults;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.TopicConfig;

/**
 * The settings by which a topic rejects records.
 *
 * @param compacted      whether records need a key
 * @param maxAgeMillis   how far a record's timestamp may be in the past
 * @param maxAheadMillis how far it may be in the future
 */
public record TopicLimits(
        int maxMessageBytes, int partitions, boolean compacted, long maxAgeMillis, long maxAheadMillis) {

    public static final TopicLimits UNKNOWN =
            new TopicLimits(Integer.MAX_VALUE, Integer.MAX_VALUE, false, Long.MAX_VALUE, Long.MAX_VALUE);

    /** Batch and record framing, and Debezium's context headers. */
    private static final int OVERHEAD_BYTES = 512;

    /** Compression enlarges random data by less than one byte in this many. */
    private static final int COMPRESSION_GROWTH = 1_024;

    /** The margin on a topic's maximum timestamp age, because a record keeps aging until the broker receives it. */
    private static final long TRANSIT_MILLIS = 120_000;

    /** The size of key, value and headers that fits even if it does not compress. */
    public int maxRecordBytes() {
        return maxMessageBytes - OVERHEAD_BYTES - maxMessageBytes / COMPRESSION_GROWTH;
    }

    /** The same, or for a pipeline that has relied on the broker's own check, the size that fits without a margin. */
    public int maxRecordBytes(boolean stockCompatible) {
        return stockCompatible ? maxMessageBytes - RouterDefaults.FRAMING_BYTES : maxRecordBytes();
    }

    public boolean hasPartition(long partition) {
        return partition < partitions || partitions == UNKNOWN.partitions;
    }

    public boolean acceptsTime(long millis, long now) {
        return millis - now <= maxAheadMillis
                && now - millis <= maxAgeMillis - Math.min(TRANSIT_MILLIS, maxAgeMillis / 2);
    }

    public TopicLimits withPartitions(int count) {
        return new TopicLimits(maxMessageBytes, count, compacted, maxAgeMillis, maxAheadMillis);
    }

    public TopicLimits with(Config config) {
        // Brokers before 4.0 also have one setting for both directions.
        long either = limit(config, "message.timestamp.difference.max.ms", Long.MAX_VALUE);
        return new TopicLimits(
                (int) limit(config, TopicConfig.MAX_MESSAGE_BYTES_CONFIG, Integer.MAX_VALUE),
                partitions,
                text(config, TopicConfig.CLEANUP_POLICY_CONFIG).contains(TopicConfig.CLEANUP_POLICY_COMPACT),
                limit(config, TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG, either),
                limit(config, TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG, either));
    }

    private static long limit(Config config, String name, long unset) {
        try {
            long value = Long.parseLong(text(config, name));
            return value < 0 || value == Long.MAX_VALUE ? unset : value;
        } catch (NumberFormatException e) {
            return unset;
        }
    }

    private static String text(Config config, String name) {
        ConfigEntry entry = config.get(name);
        return entry == null || entry.value() == null ? "" : entry.value();
    }
}
