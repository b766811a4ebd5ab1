package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.pipeline.source.spi.EventMetadataProvider;
import io.debezium.pipeline.spi.OffsetContext;
import io.debezium.spi.schema.DataCollectionId;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Refreshes Debezium's gauges of the last event (summary, lag and position) for at most 16 events in 250 ms. Each refresh formats text and
 * wakes a statistics thread. Counters stay exact. Not thread-safe: use one instance per Debezium meter, and call it only from the
 * streaming thread.
 */
final class SampledMetadata implements EventMetadataProvider {

    static final int SAMPLES_PER_WINDOW = 16;

    private static final long WINDOW_NANOS = Duration.ofMillis(250).toNanos();

    private final EventMetadataProvider exact;
    private final LongSupplier nanoTime;
    private long window;
    private int events;
    private @Nullable String summary;

    SampledMetadata(EventMetadataProvider exact, LongSupplier nanoTime) {
        this.exact = exact;
        this.nanoTime = nanoTime;
    }

    @Override
    public String toSummaryString(DataCollectionId source, OffsetContext offset, Object key, Struct value) {
        if (sampleNext() || summary == null) {
            summary = exact.toSummaryString(source, offset, key, value);
        }
        return summary;
    }

    /** Returns null for an event that is not sampled, which makes the meter keep its previous value. */
    @Override
    public @Nullable Instant getEventTimestamp(
            DataCollectionId source, OffsetContext offset, Object key, Struct value) {
        return sampleNext() ? exact.getEventTimestamp(source, offset, key, value) : null;
    }

    /** Returns null unless {@link #getEventTimestamp}, which the meter calls first, sampled this event. */
    @Override
    public @Nullable Map<String, String> getEventSourcePosition(
            DataCollectionId source, OffsetContext offset, Object key, Struct value) {
        return events <= SAMPLES_PER_WINDOW ? exact.getEventSourcePosition(source, offset, key, value) : null;
    }

    @Override
    public String getTransactionId(DataCollectionId source, OffsetContext offset, Object key, Struct value) {
        return exact.getTransactionId(source, offset, key, value);
    }

    private boolean sampleNext() {
        long current = nanoTime.getAsLong() / WINDOW_NANOS;
        if (current != window) {
            window = current;
            events = 0;
        }
        return ++events <= SAMPLES_PER_WINDOW;
    }
}
