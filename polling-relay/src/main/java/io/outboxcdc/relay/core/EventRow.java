package io.outboxcdc.relay.core;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * An unpublished outbox row.
 *
 * @param seq its position in insert order
 * @param id the event id as text
 * @param attempts the number of failed publish attempts
 * @param values the columns passed to the router, in their configured order
 * @param unfetched the sizes in bytes of values that were too large to fetch, by column; they are null in {@code
 *     values}
 */
public record EventRow(
        long seq,
        String id,
        AggregateKey aggregate,
        int attempts,
        Instant createdAt,
        List<@Nullable Object> values,
        Map<String, Long> unfetched) {}
