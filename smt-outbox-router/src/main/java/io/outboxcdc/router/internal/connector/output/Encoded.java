package io.outboxcdc.router.internal.connector.output;

import io.outboxcdc.router.internal.smt.model.RecordSize;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** A finished record, whose key, value and headers are the bytes for Kafka. */
final class Encoded extends SourceRecord {

    Encoded(SourceRecord record, byte @Nullable [] key, byte @Nullable [] value, RecordHeaders headers) {
        super(
                record.sourcePartition(),
                record.sourceOffset(),
                record.topic(),
                record.kafkaPartition(),
                null,
                key,
                null,
                value,
                record.timestamp());
        headers.forEach(header -> headers().add(header.key(), header.value(), null));
    }

    long size() {
        return RecordSize.of(key()) + RecordSize.of(value()) + RecordSize.of(headers());
    }
}
