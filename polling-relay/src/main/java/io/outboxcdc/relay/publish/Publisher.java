package io.outboxcdc.relay.publish;

import io.outboxcdc.relay.core.BatchNote;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** One owner's Kafka session for a shard. Not thread-safe. */
public sealed interface Publisher extends AutoCloseable permits ShardPublisher, AtLeastOncePublisher {

    /** Whether it publishes in transactions, and has fenced all earlier sessions. */
    boolean isTransactional();

    /** The note of the last batch that was published in a transaction before this publisher started. */
    Optional<BatchNote> lastNote();

    /** Where Kafka has stored the records. */
    AckedOffsets acked();

    /** Announces that the records of earlier calls will not be passed again. */
    default void beginBatch() {}

    /**
     * Publishes a batch, or a part of it.
     *
     * @return the errors of rejected records by their index; empty if Kafka has all records
     * @throws KafkaException on any other failure, after which the outcome is unknown
     */
    Map<Integer, Exception> publish(List<ProducerRecord<byte[], byte[]>> records, BatchNote note);

    @Override
    void close();

    /** The indexes topic by topic, so that few batches are open at once. The sort is stable, which keeps each partition's order. */
    static List<Integer> sendOrder(List<ProducerRecord<byte[], byte[]>> records) {
        return IntStream.range(0, records.size())
                .boxed()
                .sorted(Comparator.comparing(index -> records.get(index).topic()))
                .toList();
    }
}
