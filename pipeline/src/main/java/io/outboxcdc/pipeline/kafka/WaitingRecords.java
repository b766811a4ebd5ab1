package io.outboxcdc.pipeline.kafka;

import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Counts the records that wait for one consumer group where it has stopped committing. Offsets cannot tell, because transaction
 * markers and aborted records have offsets too. Each record is read once. Not thread-safe.
 */
final class WaitingRecords {

    /** Beyond this many records in a partition, an upper bound is good enough. */
    private static final int MAX_COUNTED = 10_000;

    private static final Duration POLL = Duration.ofMillis(100);

    /** A healthy consumer commits every few seconds, and its records need not be read twice. */
    private static final Duration COUNT_AFTER = Duration.ofSeconds(10);

    private final String group;
    private final Map<TopicPartition, Count> counts = new HashMap<>();

    private static final class Count {
        private final long committed;
        private final long seenNanos = System.nanoTime();
        private long emptyNanos = seenNanos;
        private long next;
        private long end;
        private long records;

        Count(long committed) {
            this.committed = committed;
            this.next = committed;
        }

        boolean isDue() {
            return next < end && records < MAX_COUNTED && System.nanoTime() - seenNanos > COUNT_AFTER.toNanos();
        }
    }

    WaitingRecords(String group) {
        this.group = group;
    }

    void update(Map<TopicPartition, OffsetAndMetadata> committed, ToLongFunction<TopicPartition> ends) {
        counts.keySet().retainAll(committed.keySet());
        committed.forEach((partition, offset) -> {
            Count count = counts.merge(
                    partition,
                    new Count(offset.offset()),
                    (known, found) -> known.committed == found.committed ? known : found);
            count.end = ends.applyAsLong(partition);
        });
    }

    /** Continues the count until the deadline, which is from {@link System#nanoTime}. */
    void count(Supplier<KafkaConsumer<byte[], byte[]>> consumers, long deadline) {
        Map<TopicPartition, Count> due = new HashMap<>(counts);
        due.values().removeIf(count -> !count.isDue());
        if (due.isEmpty()) {
            return;
        }
        KafkaConsumer<byte[], byte[]> consumer = consumers.get();
        consumer.assign(Set.copyOf(due.keySet()));
        due.forEach((partition, count) -> consumer.seek(partition, count.next));
        while (!due.isEmpty() && System.nanoTime() - deadline < 0) {
            consumer.assign(Set.copyOf(due.keySet()));
            ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
            due.forEach((partition, count) -> {
                count.next = consumer.position(partition);
                count.records += records.records(partition).size();
            });
            due.values().removeIf(count -> !count.isDue());
        }
    }

    /** The lag in each topic. */
    Collection<GroupLag> lags() {
        long now = System.nanoTime();
        Map<String, GroupLag> byTopic = new TreeMap<>();
        counts.forEach((partition, count) -> {
            long unread = Math.max(0, count.end - count.next);
            // One offset that could not be read is most likely the marker of the last transaction.
            if (count.records == 0 && unread <= 1) {
                count.emptyNanos = now;
            }
            byTopic.merge(
                    partition.topic(),
                    new GroupLag(
                            group,
                            partition.topic(),
                            count.records + unread,
                            unread == 0,
                            (now - count.emptyNanos) / 1e9),
                    GroupLag::plus);
        });
        return byTopic.values();
    }
}
