package io.outboxcdc.router.internal.kafka;

import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.smt.topic.TopicLimits;
import org.apache.kafka.clients.producer.ProducerRecord;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Sizes a partition's next batch by its backlog: the bytes that Kafka has not acknowledged. With one request in flight, a partition
 * gets one batch per round trip. The producer reserves each batch in full, so no fixed size suits both few and many partitions.
 *
 * <p>Only the catalog's thread may call {@link #update}. Calls of {@link #backlogOf} and {@link Backlog#add} never overlap.
 */
final class BatchGrowth {

    /** Leaves room for two of the largest batches in a request, and keeps a buffer below half of G1's smallest region. */
    private static final int MARGIN_BYTES = 1_024;

    private static final int BUSY_RECORDS = 200;

    /** The unacknowledged bytes of one partition. */
    static final class Backlog {

        private final int maxBatchBytes;
        private final AtomicLong bytes = new AtomicLong();
        private long peak;
        private long expected;

        private Backlog(int maxBatchBytes) {
            this.maxBatchBytes = maxBatchBytes;
        }

        /** Counts a record, and returns the size for a batch that it starts. */
        int add(int recordBytes) {
            long before = bytes.getAndAdd(recordBytes);
            if (before == 0) {
                // Each Kafka transaction starts without a backlog. Expecting the last one's saves the round trips of
                // growing again.
                expected = peak;
                peak = 0;
            }
            peak = Math.max(peak, before + recordBytes);
            long size = Math.max(before, expected);
            expected -= recordBytes;
            return (int) Math.min(size, maxBatchBytes);
        }

        /** Any thread may call it. */
        void remove(int recordBytes) {
            bytes.addAndGet(-recordBytes);
        }
    }

    private record Topic(TopicLimits limits, List<Backlog> partitions) {}

    private final TopicCatalog catalog;
    private final int maxRequestBytes;
    private final Map<String, Topic> topics = new ConcurrentHashMap<>();
    private final Map<String, Integer> sentWhileUnknown = new HashMap<>();
    private final Backlog ofOtherTopics = new Backlog(0);
    private volatile int partitions;
    private int keyless;

    BatchGrowth(TopicCatalog catalog, int maxRequestBytes) {
        this.catalog = catalog;
        this.maxRequestBytes = maxRequestBytes;
    }

    /** Notes the limits of a topic that is about to get a record. */
    void update(String topic) {
        TopicLimits limits = catalog.limits(topic);
        // The catalog remembers for a second that a new topic was missing. A busy topic cannot wait that long, because
        // the small batches of that second would take many round trips.
        if (limits.equals(TopicLimits.UNKNOWN) && sentWhileUnknown.merge(topic, 1, Integer::sum) == BUSY_RECORDS) {
            limits = catalog.freshLimits(topic);
        }
        Topic known = topics.get(topic);
        if (known == null || !limits.equals(known.limits)) {
            topics.put(topic, new Topic(limits, backlogsFor(limits)));
            partitions = topics.values().stream()
                    .mapToInt(each -> each.partitions.size())
                    .sum();
        }
    }

    /** The number of partitions in all topics that got a record. */
    int partitions() {
        return partitions;
    }

    private List<Backlog> backlogsFor(TopicLimits limits) {
        if (limits.maxMessageBytes() == TopicLimits.UNKNOWN.maxMessageBytes()) {
            // The topic might reject every larger batch.
            return List.of(ofOtherTopics);
        }
        // The other half of the topic's limit absorbs a wrong estimate of the compression.
        int maxBatchBytes = Math.min(maxRequestBytes, limits.maxMessageBytes()) / 2 - MARGIN_BYTES;
        return Stream.generate(() -> new Backlog(maxBatchBytes))
                .limit(Math.max(1, limits.partitions()))
                .toList();
    }

    /** The backlog of the partition that the producer is expected to choose. A wrong guess only misjudges a batch's size. */
    Backlog backlogOf(ProducerRecord<byte[], byte[]> record) {
        Topic topic = topics.get(record.topic());
        if (topic == null) {
            return ofOtherTopics;
        }
        boolean spread = record.key() == null && record.partition() == null;
        int position = spread ? keyless++ : PartitionPosition.of(record);
        return topic.partitions.get(Math.floorMod(position, topic.partitions.size()));
    }
}
