package io.outboxcdc.relay.publish;

import io.outboxcdc.router.internal.kafka.BatchingSender;
import io.outboxcdc.router.internal.kafka.KafkaTopicCatalog;
import io.outboxcdc.router.internal.kafka.SendWindow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

import java.util.List;
import java.util.concurrent.Future;

/** Sends a shard's records in producer batches that grow, as the connector's do. Not thread-safe. */
final class RecordSender {

    private final KafkaTopicCatalog catalog;
    private final BatchingSender sender;
    private final AckedOffsets acked;

    RecordSender(Producer<byte[], byte[]> producer, ClientSettings settings, Admin admin, AckedOffsets acked) {
        this.acked = acked;
        catalog = new KafkaTopicCatalog(admin, false);
        boolean chosen = settings.given().containsKey(ProducerConfig.BATCH_SIZE_CONFIG);
        // batch.max.bytes bounds the records.
        sender = new BatchingSender(producer, SendWindow.unlimited(), catalog, !chosen);
    }

    /** Reads the topics' limits, unless the records are too few to gain from that round trip. */
    void prepare(List<ProducerRecord<byte[], byte[]>> records) {
        if (records.stream().mapToLong(BatchingSender::sizeOf).sum() > 2 * ClientSettings.BATCH_BYTES) {
            catalog.refreshAhead();
            records.forEach(record -> sender.prepare(record.topic()));
        }
    }

    Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
        return sender.send(record, (metadata, error) -> {
            if (error == null) {
                acked.add(metadata);
            }
            callback.onCompletion(metadata, error);
        });
    }
}
