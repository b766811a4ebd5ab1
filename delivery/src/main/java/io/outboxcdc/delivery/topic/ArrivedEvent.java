package io.outboxcdc.delivery.topic;

import io.outboxcdc.pipeline.kafka.RecordText;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/**
 * A record that the reader took from an event topic or the dead-letter topic.
 *
 * @param idText the {@code id} header
 * @param key the record's key as text; empty when there is none
 * @param eventType the {@code eventType} header
 * @param deadLetterReason the reason code, when it came as a dead letter
 * @param recordTime the record's own time
 * @param receivedNanos {@link System#nanoTime()} when the poll that brought it returned
 */
public record ArrivedEvent(
        String topic,
        int partition,
        Optional<String> idText,
        Optional<String> key,
        Optional<String> eventType,
        Optional<String> deadLetterReason,
        Instant recordTime,
        long receivedNanos) {

    /** The event type header of the shipped configuration. */
    public static final String TYPE_HEADER = "eventType";

    public static ArrivedEvent of(ConsumerRecord<byte[], ?> record, String typeHeader, long receivedNanos) {
        return new ArrivedEvent(
                record.topic(),
                record.partition(),
                HeaderText.of(record.headers(), HeaderText.ID),
                Optional.ofNullable(record.key()).map(key -> RecordText.key(record)),
                HeaderText.of(record.headers(), typeHeader),
                HeaderText.of(record.headers(), HeaderText.ERROR_REASON),
                Instant.ofEpochMilli(record.timestamp()),
                receivedNanos);
    }

    /** The event's id; empty when the header is missing or holds no UUID. */
    public Optional<UUID> id() {
        return idText.flatMap(EventId::parse);
    }
}
