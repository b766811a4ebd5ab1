package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.kafka.PartitionPosition;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.smt.topic.TopicLimits;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Decides when records are sent partition by partition. The producer reserves a whole {@code batch.size} of its {@code buffer.memory}
 * for each partition with an unsent record. Records in WAL order exhaust the buffer with nearly empty batches once there are more
 * partitions than that allows. It also collects a poll with new topics, whose metadata then takes one request. For use by the task's thread.
 */
final class PartitionGrouping {

    /** The tasks of a worker share this part of the heap for their open batches. */
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory() / 6;

    /** An open lz4 batch has two blocks, which {@code buffer.memory} does not count. */
    private static final int COMPRESSOR_BYTES = 128 << 10;

    private static final int MIN_BATCHES = 32;
    /** Up to this many topics, their separate metadata requests do not matter. */
    private static final int FEW_TOPICS = 2;

    private static final long NEVER = Long.MAX_VALUE;

    private final TopicCatalog catalog;
    private final LongSupplier maxBatches;
    private final Map<String, Integer> counts = new HashMap<>();
    private final List<String> newTopics = new ArrayList<>();
    private long partitions;

    PartitionGrouping(TopicCatalog catalog, LongSupplier maxBatches) {
        this.catalog = catalog;
        this.maxBatches = maxBatches;
    }

    static PartitionGrouping never() {
        return new PartitionGrouping(TopicCatalog.UNKNOWN, () -> NEVER);
    }

    /** Never groups if a record's partition cannot be predicted, or if Connect would continue after a failed send. */
    static PartitionGrouping of(
            AbstractConfig producer, ConnectorSettings connector, TopicCatalog catalog, IntSupplier tasks) {
        if (producer.getClass(ProducerConfig.PARTITIONER_CLASS_CONFIG) != null
                || producer.getBoolean(ProducerConfig.PARTITIONER_IGNORE_KEYS_CONFIG)
                || !producer.getList(ProducerConfig.INTERCEPTOR_CLASSES_CONFIG).isEmpty()
                || connector.toleratesErrors()) {
            return never();
        }
        long batchBytes = Math.max(1, producer.getInt(ProducerConfig.BATCH_SIZE_CONFIG));
        // Reserve one batch for the offset record.
        long inBuffer = Math.max(1, producer.getLong(ProducerConfig.BUFFER_MEMORY_CONFIG) / batchBytes - 1);
        long inHeap = HEAP_BYTES / (batchBytes + COMPRESSOR_BYTES);
        return new PartitionGrouping(
                catalog, () -> Math.min(inBuffer, Math.max(MIN_BATCHES, inHeap / Math.max(1, tasks.getAsInt()))));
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
        if (known == 0 && counts.size() > FEW_TOPICS && isAllowed()) {
            newTopics.add(topic);
        }
        return known != 0;
    }

    boolean hasNewTopics() {
        return !newTopics.isEmpty();
    }

    /** The topics that got their first record since the last call. */
    List<String> takeNewTopics() {
        List<String> taken = List.copyOf(newTopics);
        newTopics.clear();
        return taken;
    }

    boolean isAllowed() {
        return maxBatches() != NEVER;
    }

    /** Whether the partitions could exhaust the buffer. A busy partition needs two batches: one in flight, and one that fills. */
    boolean isNeeded() {
        return partitions > maxBatches() / 2;
    }

    /** How many batches the producer may have open. */
    long maxBatches() {
        return maxBatches.getAsLong();
    }

    /**
     * The partition that the producer is expected to choose. A stale partition count makes batches smaller, but all records of a
     * key still share one group.
     */
    TopicPartition groupOf(ProducerRecord<byte[], byte[]> record) {
        return new TopicPartition(
                record.topic(), PartitionPosition.of(record) % counts.getOrDefault(record.topic(), 1));
    }
}
