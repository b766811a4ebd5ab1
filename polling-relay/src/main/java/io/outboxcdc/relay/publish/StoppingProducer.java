package io.outboxcdc.relay.publish;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A producer without transactions that stops for good at its first failed write. Kafka's own would send the partition's next
 * batch, whose events would overtake the failed ones. Only one thread may publish.
 */
final class StoppingProducer implements AutoCloseable {

    /** If any record is refused, those that are in neither collection may or may not be in Kafka. */
    record Outcome(List<ProducerRecord<byte[], byte[]>> accepted, Map<Integer, Exception> refused) {}

    private final KafkaProducer<byte[], byte[]> producer;
    private final RecordSender sender;
    private final Duration sendTimeout;
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    private final AtomicBoolean closed = new AtomicBoolean();

    StoppingProducer(ClientSettings settings, Admin admin, String clientId, AckedOffsets acked) {
        this.sendTimeout = settings.sendTimeout();
        this.producer =
                new KafkaProducer<>(settings.producer(clientId), new ByteArraySerializer(), new ByteArraySerializer());
        this.sender = new RecordSender(producer, settings, admin, acked);
    }

    /**
     * Sends the records in order, up to the first failure, and waits for the result.
     *
     * @throws KafkaException if a write failed, but Kafka rejected no record
     */
    Outcome publish(List<ProducerRecord<byte[], byte[]>> records) {
        ConcurrentLinkedQueue<ProducerRecord<byte[], byte[]>> accepted = new ConcurrentLinkedQueue<>();
        List<Future<RecordMetadata>> sent = new ArrayList<>(records.size());
        sender.prepare(records);
        try {
            for (int i = 0; i < records.size() && failure.get() == null; i++) {
                ProducerRecord<byte[], byte[]> record = records.get(i);
                sent.add(sender.send(record, watch(() -> accepted.add(record))));
            }
        } catch (IllegalStateException | KafkaException e) {
            // Unless a failed write has closed the producer meanwhile, this is the first failure.
            failure.compareAndSet(null, e);
        }
        ShardProducer.awaitAll(sent, sendTimeout);
        Map<Integer, Exception> refused = ShardProducer.refusals(records, sent);
        Exception cause = failure.get();
        if (cause != null && refused.isEmpty()) {
            throw new KafkaException("A write failed: " + cause, cause);
        }
        return new Outcome(List.copyOf(accepted), refused);
    }

    private Callback watch(Runnable onSuccess) {
        Thread caller = Thread.currentThread();
        return (metadata, error) -> {
            if (error == null) {
                onSuccess.run();
                return;
            }
            failure.compareAndSet(null, error);
            // On the producer's I/O thread, closing prevents the next request. On the caller's, the send itself has
            // failed, so every record in the producer is an earlier one and may still be delivered.
            if (!Thread.currentThread().equals(caller) && closed.compareAndSet(false, true)) {
                close();
            }
        };
    }

    /** Discards all unsent records. */
    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
