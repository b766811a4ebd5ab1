package io.outboxcdc.router.internal.kafka;

import io.outboxcdc.router.internal.upstream.ConnectField;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.config.AbstractConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.Field;
import java.util.Optional;
import java.util.function.DoubleSupplier;

/**
 * The private field from which a producer takes the size of each new batch. Calls never overlap.
 */
final class BatchSizeField {

    private static final Logger LOG = LoggerFactory.getLogger(BatchSizeField.class);

    /** Covers the framing of a batch that holds one large record. */
    private static final int FRAMING_BYTES = 1_024;

    private final Object accumulator;
    private final Field batchSize;
    private final int configured;
    private final AbstractConfig config;
    private final DoubleSupplier freeBuffer;
    private long surelyFree;
    private boolean raised;

    private BatchSizeField(Object accumulator, Producer<?, ?> producer) throws ReflectiveOperationException {
        this.accumulator = accumulator;
        batchSize = ConnectField.BATCH_SIZE.in(accumulator.getClass());
        configured = batchSize.getInt(accumulator);
        ConnectField.BATCH_SIZE.set(accumulator, configured);
        config = (AbstractConfig) ConnectField.PRODUCER_CONFIG.of(producer);
        freeBuffer = ProducerMetrics.reader(producer, "buffer-available-bytes");
    }

    /** Empty if this producer's batch size cannot be changed. */
    static Optional<BatchSizeField> of(Producer<?, ?> producer) {
        try {
            Object accumulator = ConnectField.ACCUMULATOR.of(producer);
            // A subclass allocates in another way, as with Kafka 4.4's incremental allocation.
            return accumulator.getClass().getName().equals(ConnectField.BATCH_SIZE.owner())
                    ? Optional.of(new BatchSizeField(accumulator, producer))
                    : Optional.empty();
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("Cannot grow batches in this Kafka version, which slows distant brokers: {}", e.toString());
            return Optional.empty();
        }
    }

    AbstractConfig producerConfig() {
        return config;
    }

    /**
     * Raises the batch size for one send, unless that send might wait for the buffer. Older producers split a rejected batch by the
     * same field, so while it is raised they can retry a batch without making it smaller, and the wait would never end.
     */
    void raise(int batchBytes, int recordBytes) {
        int mostReserved = Math.max(Math.max(batchBytes, configured), recordBytes + FRAMING_BYTES);
        if (batchBytes > configured && surelyFree < mostReserved) {
            surelyFree = (long) freeBuffer.getAsDouble();
        }
        surelyFree -= mostReserved;
        raised = batchBytes > configured && surelyFree >= 0;
        if (raised) {
            write(batchBytes);
        }
    }

    void reset() {
        if (raised) {
            write(configured);
        }
    }

    private void write(int bytes) {
        try {
            batchSize.setInt(accumulator, bytes);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("The constructor has written this field", e);
        }
    }
}
