package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;

import java.time.Duration;
import java.util.Set;

/**
 * Polls, rewinds and commits a consumer's partitions on one thread. Rebalances happen only inside a poll, when all
 * records polled earlier are committed in the database.
 */
record Partitions(Consumer<byte[], byte[]> kafka, String consumer) {

    /** If {@code waiting}, pauses all partitions but still polls, which keeps the consumer in its group. */
    ConsumerRecords<byte[], byte[]> poll(Duration timeout, boolean waiting) {
        if (waiting) {
            pause(kafka.assignment());
        } else {
            resume(kafka.paused());
        }
        try {
            return kafka.poll(timeout);
        } catch (InterruptException e) {
            throw e;
        } catch (RetriableException e) {
            Failures.logKafka(consumer, "a poll failed and will be retried", e);
            return ConsumerRecords.empty();
        }
    }

    void pause(Set<TopicPartition> partitions) {
        each(partitions, one -> kafka.pause(Set.of(one)));
    }

    void resume(Set<TopicPartition> partitions) {
        each(partitions, one -> kafka.resume(Set.of(one)));
    }

    /**
     * Applies a request to each partition separately, because Kafka's newer group protocol can revoke one at any time.
     */
    private void each(Set<TopicPartition> partitions, java.util.function.Consumer<TopicPartition> request) {
        for (TopicPartition partition : Set.copyOf(partitions)) {
            try {
                request.accept(partition);
            } catch (IllegalStateException e) {
                Failures.logKafka(consumer, "partition " + partition + " was revoked", e);
            }
        }
    }

    /**
     * Seeks back, so that the next poll returns these records again. A consumer that has not polled for too long loses
     * its partitions, at once in Kafka's newer group protocol. Their new owner starts at the committed offsets.
     */
    void rewind(ConsumerRecords<byte[], byte[]> records) {
        each(
                records.partitions(),
                one -> kafka.seek(one, records.records(one).get(0).offset()));
    }

    /**
     * Commits the offsets after these records. If a rebalance or a Kafka outage prevents that, the records are
     * redelivered and skipped as duplicates.
     */
    void commit(ConsumerRecords<byte[], byte[]> records) {
        try {
            kafka.commitSync(records.nextOffsets());
        } catch (InterruptException e) {
            throw e;
        } catch (KafkaException e) {
            Failures.logKafka(
                    consumer, "offsets were not committed, so records will be redelivered and deduplicated", e);
        }
    }
}
