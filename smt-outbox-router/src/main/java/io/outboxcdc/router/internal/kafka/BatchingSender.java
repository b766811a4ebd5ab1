package io.outboxcdc.router.internal.kafka;

import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.upstream.ConnectField;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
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

    private static final Logger LOG = LoggerFactory.getLogger(BatchingSender.class);

    private final Producer<byte[], byte[]> producer;
    private final SendWindow window;
    private final BatchGrowth growth;
    private final @Nullable Sizing sizing;

    /** @param grows false if the user has chosen a batch size */
    public BatchingSender(Producer<byte[], byte[]> producer, SendWindow window, TopicCatalog catalog, boolean grows) {
        this.producer = producer;
        this.window = window;
        sizing = grows ? sizingOf(producer) : null;
        growth = new BatchGrowth(catalog, sizing == null ? 0 : sizing.link.maxRequestBytes());
    }

    /** For another producer of the same task. The senders share the window and the partitions' backlogs. */
    public BatchingSender(Producer<byte[], byte[]> producer, BatchingSender first) {
        this.producer = producer;
        window = first.window;
        growth = first.growth;
        sizing = sizingOf(producer);
    }

    private static @Nullable Sizing sizingOf(Producer<?, ?> producer) {
        return BatchSizeField.of(producer)
                .map(field -> new Sizing(field, LinkSpeed.of(producer, field.producerConfig())))
                .orElse(null);
    }

    public Producer<byte[], byte[]> producer() {
        return producer;
    }

    public boolean grows() {
        return sizing != null;
    }

    /** Whether Kafka has answered every record of the senders that share the window. */
    public boolean isIdle() {
        return window.isEmpty();
    }

    /** Whether batches that have grown would still arrive in time if this many producers shared the link. */
    public boolean linkCarries(int producers) {
        return sizing == null || sizing.link.carries(producers);
    }

    /**
     * Fetches the metadata of several topics in the producer's next request, where the first send to each would take two round
     * trips. Name only topics that are about to be written, because a broker can create those that a producer asks for.
     */
    public void requestMetadata(List<String> topics) {
        try {
            Object metadata = ConnectField.PRODUCER_METADATA.of(producer);
            for (String topic : topics) {
                metadata.getClass()
                        .getMethod("add", String.class, long.class)
                        .invoke(metadata, topic, System.currentTimeMillis());
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.debug("Cannot request the metadata of several topics at once: {}", e.toString());
        }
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
