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
 * The partitions that a consumer has been given. All is done on one thread, and partitions are handed over within a poll
 * only: at that time everything that was polled is committed in the database.
 */
final class Partitions {

    private final Consumer<byte[], byte[]> kafka;
    private final String consumer;

    Partitions(Consumer<byte[], byte[]> kafka, String consumer) {
        this.kafka = kafka;
        this.consumer = consumer;
    }

    /** While waiting it reads nothing, and stays a member of the group by asking. */
    ConsumerRecords<byte[], byte[]> poll(Duration timeout, boolean waiting) {
        if (waiting) {
            each(kafka.assignment(), one -> kafka.pause(Set.of(one)));
        } else {
            each(kafka.paused(), one -> kafka.resume(Set.of(one)));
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

    /** One by one: in Kafka's newer group protocol a partition can be taken away between the question and the request. */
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
     * The next poll brings these records again, if this is still their consumer. Who has not polled for long has lost its
     * partitions, in Kafka's newer group protocol at once: they begin at what was committed, wherever they are now.
     */
    void rewind(ConsumerRecords<byte[], byte[]> records) {
        each(
                records.partitions(),
                one -> kafka.seek(one, records.records(one).get(0).offset()));
    }

    /**
     * Commits the offsets behind these records. It may fail when the partitions have gone to another consumer, or Kafka is
     * away: then they are delivered again, and known for repeats.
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
