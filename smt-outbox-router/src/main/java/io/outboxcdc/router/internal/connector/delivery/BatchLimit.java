package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * Keeps batches within a topic's {@code max.message.bytes} where that is below {@code batch.size}. Older producers split a rejected
 * batch into parts of {@code batch.size}, and so retry the same batch forever. For use by the task's thread.
 */
final class BatchLimit {

    /** Covers the framing of a record, and that of its batch and compression. */
    private static final int RECORD_OVERHEAD = 128;

    private static final int HEADER_OVERHEAD = 10;

    private final int batchSize;
    private final TopicCatalog catalog;
    private final Map<String, Long> unflushedBytes = new HashMap<>();

    BatchLimit(int batchSize, TopicCatalog catalog) {
        this.batchSize = batchSize;
        this.catalog = catalog;
    }

    /** Counts the record, and returns whether the producer has to be flushed before it is sent. */
    boolean startsNewBatch(ProducerRecord<byte[], byte[]> record) {
        int limit = catalog.limits(record.topic()).maxMessageBytes();
        if (limit >= batchSize) {
            return false;
        }
        long size = RECORD_OVERHEAD + length(record.key()) + length(record.value());
        for (Header header : record.headers()) {
            size += HEADER_OVERHEAD + Utils.utf8Length(header.key()) + length(header.value());
        }
        if (unflushedBytes.merge(record.topic(), size, Long::sum) <= limit) {
            return false;
        }
        unflushedBytes.clear();
        unflushedBytes.put(record.topic(), size);
        return true;
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
