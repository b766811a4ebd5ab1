package io.outboxcdc.relay.publish;

import io.outboxcdc.relay.core.BatchNote;
import org.apache.kafka.clients.admin.Admin;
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
import java.util.TreeMap;

/**
 * Publishes in transactions. Creating it fences all earlier sessions, so the last {@link BatchNote} cannot
 * change until {@link #publish} is called. Not thread-safe.
 */
public final class ShardPublisher implements Publisher {

    private final ShardProducer producer;
    private final TopicPartition position;
    private final ConsumerGroupMetadata group;
    private final Optional<BatchNote> lastNote;
    private final AckedOffsets acked = new AckedOffsets();

    /**
     * Fences the previous owner, and reads the note of its last batch.
     *
     * @param id the shard's transactional id and group
     * @param position the existing topic whose committed offsets carry the notes
     * @throws KafkaException if Kafka is unavailable or denies access
     */
    public ShardPublisher(ClientSettings settings, Admin admin, String id, String position) {
        this.position = new TopicPartition(position, 0);
        this.producer = new ShardProducer(settings, admin, id, acked);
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

    @Override
    public boolean isTransactional() {
        return true;
    }

    @Override
    public Optional<BatchNote> lastNote() {
        return lastNote;
    }

    /** Publishes the records and the note in one transaction. */
    @Override
    public Map<Integer, Exception> publish(List<ProducerRecord<byte[], byte[]>> records, BatchNote note) {
        List<Integer> order = Publisher.sendOrder(records);
        Map<Integer, Exception> refused = new TreeMap<>();
        producer.publish(
                        order.stream().map(records::get).toList(),
                        Map.of(position, new OffsetAndMetadata(0, note.text())),
                        group)
                .forEach((sent, error) -> refused.put(order.get(sent), error));
        return refused;
    }

    @Override
    public AckedOffsets acked() {
        return acked;
    }

    @Override
    public void close() {
        producer.close();
    }
}
