package io.outboxcdc.relay.publish;

import io.outboxcdc.relay.core.BatchNote;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One owner's Kafka session for a shard. Creating it fences all earlier sessions, so the last {@link BatchNote} cannot
 * change until {@link #publish} is called. Not thread-safe.
 */
public final class Publication implements AutoCloseable {

    private final ShardProducer producer;
    private final TopicPartition position;
    private final ConsumerGroupMetadata group;
    private final Optional<BatchNote> lastNote;

    /**
     * Fences the previous owner, and reads the note of its last batch.
     *
     * @param name the relay's name, shared by the instances of one outbox and unique to it
     * @param position the existing topic whose committed offsets carry the notes
     * @throws KafkaException if Kafka is unavailable or denies access
     */
    public Publication(ClientSettings settings, String name, int shard, String position) {
        String id = name + "-relay-" + shard;
        this.position = new TopicPartition(position, 0);
        this.producer = new ShardProducer(
                settings.producer(id), settings.transactionTimeout().multipliedBy(2));
        // The note is read after fencing, because the previous owner could commit until then.
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(settings.consumer(id), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            this.group = consumer.groupMetadata();
            OffsetAndMetadata stored = consumer.committed(Set.of(this.position)).get(this.position);
            this.lastNote =
                    Optional.ofNullable(stored).map(OffsetAndMetadata::metadata).flatMap(BatchNote::parse);
        } catch (RuntimeException e) {
            producer.close();
            throw e;
        }
    }

    /** The note of the last batch that was published before this session. */
    public Optional<BatchNote> lastNote() {
        return lastNote;
    }

    /**
     * Publishes the records and the note in one transaction.
     *
     * @return the errors of rejected records by their index; empty if the transaction committed
     * @throws KafkaException on any other failure, after which the outcome is unknown
     */
    public Map<Integer, Exception> publish(List<ProducerRecord<byte[], byte[]>> records, BatchNote note) {
        return producer.publish(records, Map.of(position, new OffsetAndMetadata(0, note.text())), group);
    }

    @Override
    public void close() {
        producer.close();
    }
}
