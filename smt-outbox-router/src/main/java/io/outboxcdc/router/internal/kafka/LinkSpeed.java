package io.outboxcdc.router.internal.kafka;

import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleSupplier;

/**
 * Limits batches to what the network has carried in time. The producer retries a request that exceeds {@code request.timeout.ms}
 * with the same batches, so large ones would never pass a slow link. Calls never overlap.
 */
final class LinkSpeed {

    /** A request may take this part of its timeout. */
    private static final int TIMEOUT_DIVISOR = 3;

    /** Reading the rate takes locks, so it is repeated only after one batch of the default size. */
    private static final int BYTES_PER_READING = 16_384;

    /** Despite the pauses, records are accepted this many times faster than any link that needs a limit can carry them. */
    private static final long PACE = 8;

    private final DoubleSupplier bytesPerMilli;
    private final int maxRequestBytes;
    private final int allowedMillis;
    private final long pauseMillis;
    private long requestBytes;
    private long sinceReading = BYTES_PER_READING;

    /** @param bytesPerMilli NaN until a request has been answered */
    LinkSpeed(DoubleSupplier bytesPerMilli, AbstractConfig producer) {
        this.bytesPerMilli = bytesPerMilli;
        maxRequestBytes = producer.getInt(ProducerConfig.MAX_REQUEST_SIZE_CONFIG);
        allowedMillis = producer.getInt(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG) / TIMEOUT_DIVISOR;
        pauseMillis = (long) allowedMillis * BYTES_PER_READING / (PACE * Math.max(1, maxRequestBytes));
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

    /**
     * Counts a record, and limits the size of a batch that it starts. Small batches take a round trip each, so it briefly waits for
     * an answer that would allow the wanted size.
     */
    int limit(int wantedBytes, int recordBytes, int partitions) {
        if (sinceReading >= BYTES_PER_READING) {
            read();
            for (int waited = 0; waited < pauseMillis && denies(wantedBytes, partitions); waited++) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
                read();
            }
            sinceReading = 0;
        }
        sinceReading += recordBytes;
        return Math.min(wantedBytes, largestBatch(partitions));
    }

    /** Whether this many full requests at once would arrive in time. */
    boolean carries(int requests) {
        return requestBytes >= (long) requests * maxRequestBytes;
    }

    private void read() {
        // The cast turns NaN into zero.
        requestBytes = (long) (bytesPerMilli.getAsDouble() * allowedMillis);
    }

    private boolean denies(int wantedBytes, int partitions) {
        return wantedBytes > Math.max(BYTES_PER_READING, largestBatch(partitions));
    }

    /** A request has at most one batch for each partition. */
    private int largestBatch(int partitions) {
        return requestBytes >= maxRequestBytes ? maxRequestBytes : (int) requestBytes / Math.max(1, partitions);
    }
}
