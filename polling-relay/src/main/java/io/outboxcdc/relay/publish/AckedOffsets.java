package io.outboxcdc.relay.publish;

import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

import java.util.HashMap;
import java.util.Map;

/** The offsets at which Kafka has acknowledged a shard's records, even those of an aborted transaction. Thread-safe. */
public final class AckedOffsets {

    /** The first offset, and the one after the last. */
    record Span(long start, long end) {}

    private Map<TopicPartition, Span> spans = new HashMap<>();

    synchronized void add(RecordMetadata record) {
        if (record.hasOffset()) {
            spans.merge(
                    new TopicPartition(record.topic(), record.partition()),
                    new Span(record.offset(), record.offset() + 1),
                    (earlier, next) ->
                            new Span(Math.min(earlier.start(), next.start()), Math.max(earlier.end(), next.end())));
        }
    }

    /** Returns those since the previous call. */
    synchronized Map<TopicPartition, Span> drain() {
        Map<TopicPartition, Span> drained = spans;
        spans = new HashMap<>();
        return drained;
    }
}
