package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.kafka.BatchingSender;
import io.outboxcdc.router.internal.kafka.PartitionPosition;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Connect's producer, and any {@link ExtraProducers} that share a backlog with it. A partition's unacknowledged records are always in
 * one producer. That keeps their order, and lets the loss detector rely on the order of acknowledgements. Calls of {@link #route} never
 * overlap, and any thread may call the other methods.
 */
final class ProducerPool {

    /** A backlog is recognized by its rate. Unacknowledged bytes also pile up for a partition that is unavailable. */
    static final int BACKLOG_BYTES = 256 << 10;

    static final Duration INTERVAL = Duration.ofMillis(250);

    record Route(BatchingSender sender, ProducerRecord<byte[], byte[]> record) {}

    private final BatchingSender first;
    private final FailStop failStop;
    private final PendingWrites pending;
    private final LongSupplier nanoTime;
    private final Set<String> unsharedTopics = new HashSet<>();
    private volatile List<BatchingSender> all;

    /** Either {@link #all}, or only the first. */
    private volatile List<BatchingSender> active;

    private long intervalStart;
    private long intervalBytes;

    ProducerPool(BatchingSender first, FailStop failStop, PendingWrites pending, LongSupplier nanoTime) {
        this.first = first;
        this.failStop = failStop;
        this.pending = pending;
        this.nanoTime = nanoTime;
        all = List.of(first);
        active = all;
        intervalStart = nanoTime.getAsLong();
    }

    /** Call it at most once. The caller closes these producers. */
    void add(List<Producer<byte[], byte[]>> extras) {
        extras.forEach(failStop::include);
        all = Stream.concat(Stream.of(first), extras.stream().map(extra -> new BatchingSender(extra, first)))
                .toList();
    }

    /** Chooses the producer for a record that is sent next. It can wait for Kafka. */
    Route route(ProducerRecord<byte[], byte[]> record) {
        if (all.size() > 1) {
            followBacklog(BatchingSender.sizeOf(record));
        }
        if (active.size() == 1 || unsharedTopics.contains(record.topic())) {
            return new Route(first, record);
        }
        Integer partition = partitionOf(record);
        if (partition == null) {
            flush();
            unsharedTopics.add(record.topic());
            return new Route(first, record);
        }
        // The producers learn of new partitions at different times, so none of them may choose for itself.
        ProducerRecord<byte[], byte[]> placed = new ProducerRecord<>(
                record.topic(), partition, record.timestamp(), record.key(), record.value(), record.headers());
        return new Route(active.get(Math.floorMod(record.topic().hashCode() + partition, active.size())), placed);
    }

    private void followBacklog(int recordBytes) {
        long now = nanoTime.getAsLong();
        if (now - intervalStart >= INTERVAL.toNanos()) {
            if (intervalBytes <= BACKLOG_BYTES && first.isIdle()) {
                active = List.of(first);
            }
            intervalStart = now;
            intervalBytes = 0;
        }
        if (active.size() == 1 && intervalBytes > BACKLOG_BYTES && first.linkCarries(all.size())) {
            all.forEach(sender -> sender.requestMetadata(pending.unanswered()));
            flush();
            active = all;
        }
        intervalBytes += recordBytes;
    }

    /** The partition that Connect's producer would choose. Null if only that producer can tell, or report why there is none. */
    private @Nullable Integer partitionOf(ProducerRecord<byte[], byte[]> record) {
        if (record.partition() != null || record.key() == null) {
            return record.partition();
        }
        try {
            return PartitionPosition.of(record)
                    % first.producer().partitionsFor(record.topic()).size();
        } catch (ApiException e) {
            return null;
        }
    }

    void flush() {
        // This comes first, because it also wakes them to request their metadata.
        flushExtras();
        first.flush();
    }

    void flushExtras() {
        all.stream().skip(1).forEach(extra -> extra.producer().flush());
    }

    void requestMetadata(List<String> topics) {
        active.forEach(sender -> sender.requestMetadata(topics));
    }

    Duration longestThrottle() {
        Stream<Duration> pauses = all.stream().map(sender -> SendErrors.longestThrottle(sender.producer()));
        return pauses.max(Duration::compareTo).orElseThrow();
    }
}
