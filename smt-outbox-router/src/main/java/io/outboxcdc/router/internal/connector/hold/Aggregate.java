package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.model.BinaryText;
import io.outboxcdc.router.internal.smt.model.RecordSize;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Values;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/**
 * Identifies an aggregate in bounded space.
 *
 * @param key a digest of the aggregate id
 * @param type as written. It is empty if it is missing, and a dead letter then holds its key in all types
 */
record Aggregate(UUID key, String type) {

    /** Longer than any topic name. */
    private static final int LONGEST_TYPE = 255;

    /** Empty for an event without a key, which belongs to no aggregate. */
    static Optional<Aggregate> of(OutboxEvent event) {
        String key = text(event.key());
        String type = text(event.aggregateType());
        if (type.codePointCount(0, type.length()) > LONGEST_TYPE) {
            type = type.substring(0, type.offsetByCodePoints(0, LONGEST_TYPE));
        }
        return key.isEmpty()
                ? Optional.empty()
                : Optional.of(new Aggregate(UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)), type));
    }

    /** An id or key as PostgreSQL prints it; empty if it is NULL or blank. */
    static String text(@Nullable Object value) {
        if (value instanceof ByteBuffer || value instanceof byte[]) {
            return RecordSize.of(value) == 0 ? "" : String.valueOf(BinaryText.ofPostgres(value));
        }
        if (value instanceof Struct struct) {
            return Values.convertToString(struct.schema(), struct);
        }
        return value == null || value.toString().isBlank() ? "" : value.toString();
    }
}
