package io.outboxcdc.router.internal.connector.offset;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The offset that Kafka holds for an exactly-once task, known without reading the offsets topic, where any open transaction blocks a
 * read. A transaction stores the offset of the last record that it sent. Only {@link #latest} is thread-safe.
 */
public final class CommittedOffset {

    private long sequence = -1;
    private @Nullable Map<String, ?> reported;
    private volatile Map<String, ?> latest = Map.of();

    /** Sets {@link #latest} to the offset that was read from Kafka at a start, and returns it. */
    public Map<String, ?> loaded(Map<String, ?> stored) {
        latest = stored;
        return stored;
    }

    /**
     * Keeps the offset of the committed record with the highest sequence number. Connect reports records in acknowledgement
     * order, which can differ from send order.
     */
    public void recordCommitted(long recordSequence, Map<String, ?> offset) {
        if (recordSequence > sequence) {
            sequence = recordSequence;
            reported = offset;
        }
    }

    /** Returns the offset that the transaction stored; empty if it sent nothing. */
    public Optional<Map<String, ?>> transactionCommitted() {
        if (reported == null) {
            return Optional.empty();
        }
        // Copy with one call to entrySet, because the offset is a view that is rebuilt for every call.
        Map<String, Object> copy = new HashMap<>();
        reported.entrySet().forEach(entry -> copy.put(entry.getKey(), entry.getValue()));
        reported = null;
        latest = Collections.unmodifiableMap(copy);
        return Optional.of(latest);
    }

    /** The committed offset; empty if Kafka has none. */
    public Map<String, ?> latest() {
        return latest;
    }
}
