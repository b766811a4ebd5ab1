package io.outboxcdc.spring.test;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.UUID;

/**
 * A row of the outbox.
 *
 * @param payload the column's text form: JSON, or hexadecimal for {@code bytea}; null for a tombstone
 */
public record WrittenEvent(
        UUID id,
        String aggregateType,
        String aggregateId,
        @Nullable String eventType,
        @Nullable String payload,
        Map<String, String> headers) {}
