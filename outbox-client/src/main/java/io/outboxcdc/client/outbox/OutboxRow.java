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
}
