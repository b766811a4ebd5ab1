package io.outboxcdc.relay.publish;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Publishes each batch of a shard in one transaction with its note. Creating the producer fences the shard's previous
 * owner and ends its open transaction. Not thread-safe.
 */
final class ShardProducer implements AutoCloseable {

    /**
     * Each commit attempt waits for {@code max.block.ms}. After the last, the shard restarts and learns the outcome
     * from the batch's note.
     */
    private static final int COMMIT_TRIES = 3;

    private static final Duration CLOSE = Duration.ofSeconds(5);

    private final KafkaProducer<byte[], byte[]> producer;
    private final RecordSender sender;
    private final Duration sendTimeout;

    /**
     * Creates the producer and initializes its transactions.
     *
     * @param id the transactional id
     * @throws KafkaException if Kafka is unavailable or denies access
     */
    ShardProducer(ClientSettings settings, Admin admin, String id, AckedOffsets acked) {
        this.sendTimeout = settings.sendTimeout();
        this.producer = new KafkaProducer<>(
                settings.transactionalProducer(id), new ByteArraySerializer(), new ByteArraySerializer());
        this.sender = new RecordSender(producer, settings, admin, acked);
        try {
            producer.initTransactions();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Publishes the records and the offset in one transaction.
     *
     * @return the errors of rejected records by their index; empty if the transaction committed
     * @throws KafkaException on any other failure, after which the outcome is unknown
     */
    Map<Integer, Exception> publish(
            List<ProducerRecord<byte[], byte[]>> records,
            Map<TopicPartition, OffsetAndMetadata> offset,
            ConsumerGroupMetadata group) {
        List<Future<RecordMetadata>> sent = new ArrayList<>(records.size());
        sender.prepare(records);
        try {
            producer.beginTransaction();
            for (ProducerRecord<byte[], byte[]> record : records) {
                Future<RecordMetadata> future = sender.send(record, (metadata, error) -> {});
                sent.add(future);
                if (future.isDone()) {
                    stopAtTimeout(future);
                }
            }
            // Waits before committing, because a commit can overtake its records. See
            // docs/internals/design-choices.md#kafka-transactions.
            awaitAll(sent, sendTimeout);
            if (refusals(records, sent).isEmpty()) {
                producer.sendOffsetsToTransaction(offset, group);
                commit();
                return Map.of();
            }
        } catch (ProducerFencedException | InterruptException e) {
            throw e;
        } catch (KafkaException e) {
            abort(e);
            Map<Integer, Exception> refusals = refusals(records, sent);
            if (refusals.isEmpty()) {
                throw e;
            }
            return refusals;
        }
        producer.abortTransaction();
        return refusals(records, sent);
    }

    /** Fails the batch at the first timeout, because every further send to a missing topic would block just as long. */
    private static void stopAtTimeout(Future<RecordMetadata> done) {
        try {
            done.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException timeout) {
                throw timeout;
            }
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /**
     * Waits until each record is acknowledged or rejected. {@code flush()} would hang if a topic of the transaction was
     * deleted (KAFKA-20077).
     */
    static void awaitAll(List<Future<RecordMetadata>> sent, Duration sendTimeout) {
        long end = System.nanoTime() + sendTimeout.toNanos();
        for (Future<RecordMetadata> each : sent) {
            try {
                each.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
            } catch (ExecutionException e) {
                // The caller collects the errors once all sends have completed.
            } catch (java.util.concurrent.TimeoutException e) {
                throw new UnknownOutcomeException(
                        "Kafka has not accepted a batch for " + sendTimeout.toSeconds() + " s", e);
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
        }
    }

    /** Retries a commit that timed out, which Kafka allows. */
    private void commit() {
        for (int tries = 1; ; tries++) {
            try {
                producer.commitTransaction();
                return;
            } catch (TimeoutException e) {
                if (tries == COMMIT_TRIES) {
                    throw new UnknownOutcomeException(
                            "The outcome of a Kafka transaction is unknown: " + e.getMessage(), e);
                }
            }
        }
    }

    private void abort(KafkaException cause) {
        if (cause instanceof UnknownOutcomeException) {
            throw cause;
        }
        try {
            producer.abortTransaction();
        } catch (KafkaException e) {
            cause.addSuppressed(e);
            throw cause;
        }
    }

    /** The errors of rejected records by index. Call it after waiting or aborting, when every send has completed. */
    static Map<Integer, Exception> refusals(
            List<ProducerRecord<byte[], byte[]>> records, List<Future<RecordMetadata>> sent) {
        Map<Integer, Exception> refusals = new TreeMap<>();
        for (int i = 0; i < sent.size(); i++) {
            try {
                sent.get(i).get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof Exception cause
                        && Refusals.isOfRecord(cause, records.get(i).topic())) {
                    refusals.put(i, cause);
                }
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
        }
        return refusals;
    }

    @Override
    public void close() {
        producer.close(CLOSE);
    }

    /**
     * Kafka did not respond, so the outcome is unknown, and an abort would time out too. The next session ends the
     * transaction and learns the outcome from the batch's note.
     */
    private static final class UnknownOutcomeException extends KafkaException {

        private static final long serialVersionUID = 1;

        UnknownOutcomeException(String message, Exception cause) {
            super(message, cause);
        }
    }
}
