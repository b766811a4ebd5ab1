package io.outboxcdc.client.outbox;

import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The column values of an event. At most one of {@code payloadText} and {@code payloadBytes} is set. */
record OutboxRow(
        UUID id,
        String aggregateType,
        String aggregateId,
        Optional<String> eventType,
        Optional<String> payloadText,
        Optional<byte[]> payloadBytes,
        Map<String, Object> headers) {

    /** The overhead per header in bytes, as the router counts it. */
    private static final int HEADER = 10;

    private static final int UUID_TEXT = 36;

    /** What sql/15_event_rules.sql counts for the id and eventType headers. */
    private static final int TABLE_OVERHEAD = 67;

    /** Estimates the size of key, value and headers as the router does. Nulls are reported by other checks. */
    long estimatedBytes() {
        long size = TextSize.utf8(String.valueOf(aggregateId)) + "id".length() + UUID_TEXT + HEADER;
        size += payloadText.map(TextSize::jsonb).orElse(0L);
        size += payloadBytes.map(bytes -> (long) bytes.length).orElse(0L);
        size += eventType
                .map(type -> "eventType".length() + TextSize.utf8(type) + HEADER)
                .orElse(0L);
        for (Map.Entry<String, Object> header : headers.entrySet()) {
            size += TextSize.utf8(String.valueOf(header.getKey()))
                    + TextSize.utf8(String.valueOf(header.getValue()))
                    + HEADER;
        }
        return size;
    }

    OutboxRow withHeaders(Map<String, Object> other) {
        return new OutboxRow(id, aggregateType, aggregateId, eventType, payloadText, payloadBytes, other);
    }

    /** Whether the row also passes the table's constraint, which counts the JSON text of the headers twice. */
    boolean fitsTableLimit(int maxBytes) {
        long besidePayload = TextSize.utf8(aggregateId)
                + eventType.map(TextSize::utf8).orElse(0L)
                + TABLE_OVERHEAD
                + 2 * TextSize.jsonb(HeadersJson.of(headers));
        long room = maxBytes
                - besidePayload
                - payloadBytes.map(bytes -> bytes.length).orElse(0);
        String text = payloadText.orElse("");
        // The first test spares most payloads a scan, since no character counts more than three bytes.
        return 3L * text.length() <= room || TextSize.jsonb(text) <= room;
    }
}
