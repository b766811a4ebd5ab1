package io.outboxcdc.router.internal.kafka;

import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.Future;

/**
 * Hands records to the real producer, within the {@link SendWindow} and in batches that {@link BatchGrowth} sizes and
 * {@link LinkSpeed} limits. Calls of {@link #send} never overlap.
 */
public final class BatchingSender {

    /** A record's framing in its batch, approximately. */
    private static final int RECORD_OVERHEAD = 16;

    private static final int HEADER_OVERHEAD = 4;

    /** What a producer needs whose batches grow. */
    private record Sizing(BatchSizeField field, LinkSpeed link) {}

    private final Producer<byte[], byte[]> producer;
    private final SendWindow window;
    private final BatchGrowth growth;
    private final @Nullable Sizing sizing;

    /** @param grows false if the user has chosen a batch size */
    public BatchingSender(Producer<byte[], byte[]> producer, SendWindow window, TopicCatalog catalog, boolean grows) {
        this.producer = producer;
        this.window = window;
        Optional<BatchSizeField> field = grows ? BatchSizeField.of(producer) : Optional.empty();
        sizing = field.map(found -> new Sizing(found, LinkSpeed.of(producer, found.producerConfig())))
                .orElse(null);
        growth = new BatchGrowth(catalog, sizing == null ? 0 : sizing.link.maxRequestBytes());
    }

    /** Call it for each record whose batch may grow, on the catalog's thread. It can wait for Kafka. */
    public void prepare(String topic) {
        if (sizing != null) {
            growth.update(topic);
        }
    }

    public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
        int bytes = sizeOf(record);
        int weight = window.enter(bytes);
        BatchGrowth.Backlog backlog = growth.backlogOf(record);
        int batchBytes = backlog.add(bytes);
        try {
            if (sizing != null) {
                sizing.field.raise(sizing.link.limit(batchBytes, bytes, growth.partitions()), bytes);
            }
            return producer.send(record, (metadata, error) -> {
                try {
                    callback.onCompletion(metadata, error);
                } finally {
                    // This comes last, so that a failure has stopped the producer before a waiting send continues.
                    backlog.remove(bytes);
                    window.leave(weight);
                }
            });
        } catch (RuntimeException | Error e) {
            backlog.remove(bytes);
            window.leave(weight);
            throw e;
        } finally {
            if (sizing != null) {
                sizing.field.reset();
            }
        }
    }

    /** Returns when Kafka has answered every record. An older producer's own flush does not wait for the parts of a split batch. */
    public void flush() {
        do {
            producer.flush();
        } while (!window.isEmpty());
    }

    /** A record's approximate bytes in a batch without compression. */
    public static int sizeOf(ProducerRecord<byte[], byte[]> record) {
        int size = RECORD_OVERHEAD + length(record.key()) + length(record.value());
        for (Header header : record.headers()) {
            size += HEADER_OVERHEAD + header.key().length() + length(header.value());
        }
        return size;
    }

    private static int length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
