package io.outboxcdc.router.internal.delivery;

import io.outboxcdc.router.internal.topic.TopicCatalog;
import io.outboxcdc.router.internal.topic.TopicLimits;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.utils.Utils;

import java.util.HashMap;
import java.util.Map;

/**
 * Decides when records are sent partition by partition. The producer reserves a whole {@code batch.size} of its {@code buffer.memory}
 * for each partition with an unsent record. Records in WAL order exhaust the buffer with nearly empty batches once there are more
 * partitions than that allows. For use by the task's thread.
 */
final class PartitionGrouping {

    private final TopicCatalog catalog;
    private final long maxUngrouped;
    private final Map<String, Integer> counts = new HashMap<>();
    private long partitions;

    PartitionGrouping(TopicCatalog catalog, long maxUngrouped) {
        this.catalog = catalog;
        this.maxUngrouped = maxUngrouped;
    }

    static PartitionGrouping never() {
        return new PartitionGrouping(new TopicCatalog(), Long.MAX_VALUE);
    }

    /** Never groups if a record's partition cannot be predicted, or if Connect would continue after a failed send. */
    static PartitionGrouping of(AbstractConfig producer, Map<String, String> connector, TopicCatalog catalog) {
        if (producer.getClass(ProducerConfig.PARTITIONER_CLASS_CONFIG) != null
                || producer.getBoolean(ProducerConfig.PARTITIONER_IGNORE_KEYS_CONFIG)
                || !producer.getList(ProducerConfig.INTERCEPTOR_CLASSES_CONFIG).isEmpty()
                || String.valueOf(connector.get("errors.tolerance")).strip().equalsIgnoreCase("all")) {
            return never();
        }
        long batches = producer.getLong(ProducerConfig.BUFFER_MEMORY_CONFIG)
                / Math.max(1, producer.getInt(ProducerConfig.BATCH_SIZE_CONFIG));
        // A busy partition has one batch in flight while the next one fills.
        return new PartitionGrouping(catalog, batches / 2);
    }

    /** Notes the topic's partition count, and returns whether it has changed, which moves keys to other groups. */
    boolean update(String topic) {
        int found = catalog.limits(topic).partitions();
        int count = found == TopicLimits.UNKNOWN.partitions() ? 1 : Math.max(1, found);
        int known = counts.getOrDefault(topic, 0);
        if (count == known) {
            return false;
        }
        counts.put(topic, count);
        partitions += count - known;
        return known != 0;
    }

    boolean isNeeded() {
        return partitions > maxUngrouped;
    }

    /** Predicts the producer's choice. A stale count makes batches smaller, but a key still has one group. */
    TopicPartition groupOf(ProducerRecord<byte[], byte[]> record) {
        int position = 0;
        if (record.partition() != null) {
            position = record.partition();
        } else if (record.key() != null) {
            position = Utils.toPositive(Utils.murmur2(record.key()));
        }
        return new TopicPartition(record.topic(), position % counts.getOrDefault(record.topic(), 1));
    }
}
