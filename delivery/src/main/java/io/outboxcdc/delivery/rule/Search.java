package io.outboxcdc.delivery.rule;

import io.outboxcdc.pipeline.kafka.TopicScanner.Range;

import java.time.Instant;
import java.util.function.ToLongFunction;

/**
 * Where records are expected. Whatever Kafka has removed before these offsets explains no absence.
 *
 * @param start each partition's first offset to read
 * @param checkpointOffset the records of rows that were created after {@code checkpointTime} follow this offset
 */
public record Search(ToLongFunction<Range> start, Instant checkpointTime, ToLongFunction<Range> checkpointOffset) {

    public static final Search ALL = from(range -> 0);

    public static Search from(ToLongFunction<Range> start) {
        return new Search(start, Instant.MAX, start);
    }
}
