package io.outboxcdc.admin.internal.read;

import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Gap;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.internal.state.StoredOffset;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;

/**
 * Caches one connector's offset, because each request makes an exactly-once worker read the whole offsets topic.
 *
 * <p>While one walsender serves a running connector, no gap can open: no other session can move the slot, Connect refuses to
 * alter the offset, and the connector confirms only what it has stored. The slot's position then stands in for the offset. Any change
 * of walsender, state or configuration requires a new request. Not thread-safe.
 */
final class OffsetCache {

    private static final long STREAMING_NANOS = Duration.ofMinutes(5).toNanos();
    private static final long STALL_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long SLOW_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long LONGEST_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

    /** Unless the slot is advancing, the pause after a request is this multiple of its duration. */
    private static final int PAUSE_FACTOR = 10;

    /** What was known when the offset was requested. The connector's own {@code offset} is not used. */
    record Context(ConnectorFacts connector, SlotPosition slot) {

        private boolean hasSameReader(Context other) {
            return connector.equals(other.connector) && slot.reader().equals(other.slot.reader());
        }

        private boolean isStreaming() {
            return connector.saysRunning() && slot.reader().isPresent();
        }
    }

    private record Response(Context context, Optional<StoredOffset> offset, long nanos, long tookNanos) {

        boolean coversSlot() {
            return offset.flatMap(StoredOffset::farthest).isPresent()
                    && Gap.between(context.slot.confirmed(), offset).isEmpty();
        }
    }

    private @Nullable Response last;
    private boolean slotFollowsOffset;
    private long costNanos;
    private Optional<Lsn> confirmed = Optional.empty();
    private long movedNanos;

    void put(long nanos, Context context, Optional<StoredOffset> offset, long tookNanos) {
        Response response = new Response(context, offset, nanos, tookNanos);
        // The slot stands in for the offset only after both have moved between two responses. Until then, the walsender
        // may serve another client.
        slotFollowsOffset = last != null
                && context.hasSameReader(last.context)
                && response.coversSlot()
                && !context.slot.equals(last.context.slot)
                && !offset.equals(last.offset);
        // A single slow response may be due to a Kafka outage.
        costNanos = last == null ? 0 : Math.min(tookNanos, last.tookNanos);
        last = response;
    }

    /** The offset, or a lower bound that is as good for finding gaps; empty if it has to be requested. */
    Optional<Reading<Optional<StoredOffset>>> get(long nanos, Context now) {
        if (!now.slot.confirmed().equals(confirmed)) {
            confirmed = now.slot.confirmed();
            movedNanos = nanos;
        }
        if (last == null
                || !now.hasSameReader(last.context)
                || !(now.isStreaming() || now.slot.equals(last.context.slot))
                || nanos - last.nanos > lifetime(nanos, now)) {
            return Optional.empty();
        }
        boolean overtaken =
                last.coversSlot() && Gap.between(confirmed, last.offset).isPresent();
        return Optional.of(
                Reading.known(overtaken ? last.offset.map(stored -> stored.movedTo(confirmed)) : last.offset));
    }

    private long lifetime(long nanos, Context now) {
        if (slotFollowsOffset && now.isStreaming() && nanos - movedNanos < STALL_NANOS) {
            return STREAMING_NANOS;
        }
        // A stopped connector's offset can be altered without any other sign, so only slow requests are spaced out.
        long cost = now.connector.state().equals("STOPPED") ? Math.max(0, costNanos - SLOW_NANOS) : costNanos;
        return Math.min(PAUSE_FACTOR * cost, LONGEST_PAUSE_NANOS);
    }
}
