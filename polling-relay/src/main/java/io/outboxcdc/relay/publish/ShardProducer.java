package io.outboxcdc.relay.publish;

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
 * Publishes the batches of one shard, each in one transaction together with its note. Making one fences whoever had the
 * shard before, and ends what that one left open. Not thread-safe.
 */
final class ShardProducer implements AutoCloseable {

    /** Each waits for {@code max.block.ms}; after that the shard is begun anew, and the note tells what became of it. */
    private static final int COMMIT_TRIES = 3;

    private static final Duration CLOSE = Duration.ofSeconds(5);

    private final KafkaProducer<byte[], byte[]> producer;
    private final Duration patience;

    /**
     * Begins.
     *
     * @param patience after so long without an answer a batch is given up; longer than Kafka leaves a transaction open
     * @throws KafkaException if Kafka does not answer or does not let us
     */
    ShardProducer(Map<String, Object> settings, Duration patience) {
        this.patience = patience;
        this.producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        try {
            producer.initTransactions();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Publishes all of the records and the offset, or none.
     *
     * @return what Kafka has against which record, by its place; empty when everything is committed
     * @throws KafkaException if it failed for another reason; whether it is committed is then not known
     */
    Map<Integer, Exception> publish(
            List<ProducerRecord<byte[], byte[]>> records,
            Map<TopicPartition, OffsetAndMetadata> offset,
            ConsumerGroupMetadata group) {
        List<Future<RecordMetadata>> sent = new ArrayList<>(records.size());
        try {
            producer.beginTransaction();
            for (ProducerRecord<byte[], byte[]> record : records) {
                Future<RecordMetadata> future = producer.send(record);
                sent.add(future);
                if (future.isDone()) {
                    stopAtTimeout(future);
                }
            }
            // Before the commit is asked for: see docs/concepts/design-choices.md#kafka-transactions on commits that
            // overtake records.
            awaitAll(sent);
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

    /** The next record to a topic that is not there would wait just as long, and so would each one after it. */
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
     * Waits until each record is taken or refused. Not by {@code flush()}, which waits for ever when a topic of the transaction was
     * deleted: KAFKA-20077.
     */
    private void awaitAll(List<Future<RecordMetadata>> sent) {
        long end = System.nanoTime() + patience.toNanos();
        for (Future<RecordMetadata> each : sent) {
            try {
                each.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
            } catch (ExecutionException e) {
                // It is done; what became of it is asked when all of them are.
            } catch (java.util.concurrent.TimeoutException e) {
                throw new UnansweredException("Kafka has not accepted a batch for " + patience.toSeconds() + " s", e);
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
        }
    }

    /** A commit whose answer did not come is asked for again, which Kafka allows. */
    private void commit() {
        for (int tries = 1; ; tries++) {
            try {
                producer.commitTransaction();
                return;
            } catch (TimeoutException e) {
                if (tries == COMMIT_TRIES) {
                    throw new UnansweredException(
                            "The outcome of a Kafka transaction is unknown: " + e.getMessage(), e);
                }
            }
        }
    }

    private void abort(KafkaException cause) {
        if (cause instanceof UnansweredException) {
            throw cause;
        }
        try {
            producer.abortTransaction();
        } catch (KafkaException e) {
            cause.addSuppressed(e);
            throw cause;
        }
    }

    /** Those that are done and were not taken; every record is done once it was waited for, or the transaction aborted. */
    private static Map<Integer, Exception> refusals(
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

    /** Nobody may guess, and an abort would wait just as long: the next session ends the transaction and asks the note. */
    private static final class UnansweredException extends KafkaException {

        private static final long serialVersionUID = 1;

        UnansweredException(String message, Exception cause) {
            super(message, cause);
        }
    }
}
