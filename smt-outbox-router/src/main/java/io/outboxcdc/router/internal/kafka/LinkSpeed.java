package io.outboxcdc.router.internal.kafka;

import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;

import java.util.function.DoubleSupplier;

/**
 * Limits batches to what the network has carried in time. The producer retries a request that exceeds {@code request.timeout.ms}
 * with the same batches, so large ones would never pass a slow link. Calls never overlap.
 */
final class LinkSpeed {

    /** A request may take this part of its timeout. */
    private static final int TIMEOUT_DIVISOR = 3;

    /** Reading the rate takes locks, so it is repeated only after this many bytes. */
    private static final int BYTES_PER_READING = 16_384;

    private final DoubleSupplier bytesPerMilli;
    private final int maxRequestBytes;
    private final int allowedMillis;
    private long requestBytes;
    private long sinceReading = BYTES_PER_READING;

    /** @param bytesPerMilli NaN until a request has been answered */
    LinkSpeed(DoubleSupplier bytesPerMilli, AbstractConfig producer) {
        this.bytesPerMilli = bytesPerMilli;
        maxRequestBytes = producer.getInt(ProducerConfig.MAX_REQUEST_SIZE_CONFIG);
        allowedMillis = producer.getInt(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG) / TIMEOUT_DIVISOR;
    }

    /** The producer's averages count the bytes after compression. They include the round trip, and so understate the speed. */
    static LinkSpeed of(Producer<?, ?> producer, AbstractConfig config) {
        DoubleSupplier bytes = ProducerMetrics.reader(producer, "request-size-avg");
        DoubleSupplier millis = ProducerMetrics.reader(producer, "request-latency-avg");
        return new LinkSpeed(() -> bytes.getAsDouble() / millis.getAsDouble(), config);
    }

    int maxRequestBytes() {
        return maxRequestBytes;
    }

    /** Counts a record, and returns the limit for a batch that it starts. A request has one batch for each partition. */
    int largestBatch(int recordBytes, int partitions) {
        if (sinceReading >= BYTES_PER_READING) {
            // The cast turns NaN into zero.
            requestBytes = (long) (bytesPerMilli.getAsDouble() * allowedMillis);
            sinceReading = 0;
        }
        sinceReading += recordBytes;
        return requestBytes >= maxRequestBytes ? maxRequestBytes : (int) requestBytes / Math.max(1, partitions);
    }
}
