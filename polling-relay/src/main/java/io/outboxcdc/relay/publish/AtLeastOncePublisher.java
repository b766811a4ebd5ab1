package io.outboxcdc.relay.publish;

import io.outboxcdc.relay.core.BatchNote;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/**
 * Publishes without transactions. A record reaches its partition only after all earlier ones have, so first copies are in order
 * even while an earlier session still sends. Not thread-safe.
 */
public final class AtLeastOncePublisher implements Publisher {

    private final ClientSettings settings;
    private final Admin admin;
    private final String id;
    private final Optional<BatchNote> lastNote;
    private final AckedOffsets acked = new AckedOffsets();
    private StoppingProducer producer;

    /** The records of this batch that Kafka accepted beside a rejected one. The search for that one would duplicate them. */
    private final Set<ProducerRecord<byte[], byte[]>> accepted = Collections.newSetFromMap(new IdentityHashMap<>());

    /**
     * Reads the note that an earlier, transactional session may have left.
     *
     * @param id the shard's group
     * @throws KafkaException if Kafka is unavailable or denies access
     */
    public AtLeastOncePublisher(ClientSettings settings, Admin admin, String id, String position) {
        this.settings = settings;
        this.admin = admin;
        this.id = id;
        this.lastNote = readNote(admin, id, new TopicPartition(position, 0));
        this.producer = new StoppingProducer(settings, admin, id, acked);
    }

    /** A consumer would wait for pending transactions, and so forever for one whose marker the brokers have lost. */
    private static Optional<BatchNote> readNote(Admin admin, String group, TopicPartition position) {
        try {
            Map<TopicPartition, OffsetAndMetadata> offsets = admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get();
            return Optional.ofNullable(offsets.get(position))
                    .map(OffsetAndMetadata::metadata)
                    .flatMap(BatchNote::parse);
        } catch (ExecutionException e) {
            throw new KafkaException("Cannot read the offsets of group " + group + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    @Override
    public boolean isTransactional() {
        return false;
    }

    @Override
    public Optional<BatchNote> lastNote() {
        return lastNote;
    }

    @Override
    public void beginBatch() {
        accepted.clear();
    }

    @Override
    public Map<Integer, Exception> publish(List<ProducerRecord<byte[], byte[]>> records, BatchNote note) {
        List<Integer> order = Publisher.sendOrder(records).stream()
                .filter(index -> !accepted.contains(records.get(index)))
                .toList();
        StoppingProducer.Outcome outcome =
                producer.publish(order.stream().map(records::get).toList());
        Map<Integer, Exception> refused = new TreeMap<>();
        if (!outcome.refused().isEmpty()) {
            outcome.refused().forEach((sent, error) -> refused.put(order.get(sent), error));
            accepted.addAll(outcome.accepted());
            producer.close();
            producer = new StoppingProducer(settings, admin, id, acked);
        }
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
