package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.upstream.ConnectField;
import io.outboxcdc.router.internal.upstream.PrivateField;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.network.Selectable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.Field;
import java.util.Optional;

/**
 * Changes two settings of a producer that Connect has already created, unless the user has chosen them. Without the private fields,
 * the producer runs as it is. Calls never overlap.
 */
final class ProducerTuning {

    private static final Logger LOG = LoggerFactory.getLogger(ProducerTuning.class);

    /** Covers the framing of a batch that holds one large record. */
    private static final int FRAMING_BYTES = 1_024;

    private final Object accumulator;
    private final Field batchSize;
    private final int configured;
    private final Metric freeBuffer;
    private long surelyFree;
    private boolean raised;

    private ProducerTuning(Object accumulator, Producer<?, ?> producer) throws ReflectiveOperationException {
        this.accumulator = accumulator;
        batchSize = ConnectField.BATCH_SIZE.in(accumulator.getClass());
        configured = batchSize.getInt(accumulator);
        PrivateField.write(batchSize, accumulator, configured);
        freeBuffer = producer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("buffer-available-bytes"))
                .findFirst()
                .orElseThrow();
    }

    /** Lets the operating system size the send buffer of new connections. Kafka's 128 kB limit the bytes per round trip. */
    static void liftSendBuffer(Producer<?, ?> producer, AbstractConfig config) {
        if (config.originals().containsKey(ProducerConfig.SEND_BUFFER_CONFIG)) {
            return;
        }
        try {
            Object client = ConnectField.NETWORK_CLIENT.of(ConnectField.SENDER.of(producer));
            ConnectField.SEND_BUFFER.set(client, Selectable.USE_DEFAULT_BUFFER_SIZE);
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("Cannot enlarge the send buffer in this Kafka version, which slows distant brokers: {}", e.toString());
        }
    }

    /** Empty if the batch size must stay as it is. */
    static Optional<ProducerTuning> ofBatchSize(Producer<?, ?> producer, AbstractConfig config) {
        if (config.originals().containsKey(ProducerConfig.BATCH_SIZE_CONFIG)) {
            return Optional.empty();
        }
        try {
            Object accumulator = ConnectField.ACCUMULATOR.of(producer);
            // A subclass allocates in another way, as with Kafka 4.4's incremental allocation.
            return accumulator.getClass().getName().equals(ConnectField.BATCH_SIZE.owner())
                    ? Optional.of(new ProducerTuning(accumulator, producer))
                    : Optional.empty();
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("Cannot grow batches in this Kafka version, which slows distant brokers: {}", e.toString());
            return Optional.empty();
        }
    }

    /**
     * Raises the batch size for one send, unless that send might wait for the buffer. Older producers split a rejected batch by the
     * same field, so while it is raised they can retry a batch without making it smaller, and the wait would never end.
     */
    void raiseBatchSize(int batchBytes, int recordBytes) {
        int mostReserved = Math.max(Math.max(batchBytes, configured), recordBytes + FRAMING_BYTES);
        if (batchBytes > configured && surelyFree < mostReserved) {
            surelyFree = ((Number) freeBuffer.metricValue()).longValue();
        }
        surelyFree -= mostReserved;
        raised = batchBytes > configured && surelyFree >= 0;
        if (raised) {
            write(batchBytes);
        }
    }

    void resetBatchSize() {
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
