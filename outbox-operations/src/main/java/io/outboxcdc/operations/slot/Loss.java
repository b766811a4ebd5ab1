package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.state.Words;

import java.time.Instant;
import java.util.Optional;

/**
 * What is never delivered by way of the slot when the deed is done.
 *
 * @param bytes of WAL
 * @param count the events in it; empty when they cannot be counted
 * @param uncounted why they cannot be counted, else empty
 * @param sentAgainSince events that were written since then are sent again, as far as the outbox has them; empty when
 *     nothing is sent again
 */
public record Loss(long bytes, Optional<Count> count, String uncounted, Optional<Instant> sentAgainSince) {

    /** Nothing is lost. */
    public static final Loss NONE = new Loss(0, Optional.of(new Count(0, false)), "");

    /** Nothing is sent again. */
    public Loss(long bytes, Optional<Count> count, String uncounted) {
        this(bytes, count, uncounted, Optional.empty());
    }

    /** The same when events that were written since then are sent again. */
    public Loss sendingAgainSince(Instant time) {
        return new Loss(bytes, count, uncounted, Optional.of(time));
    }

    /**
     * Events that were counted. Of the last transaction that Kafka has they can be too many: Connect's offset tells of a
     * transaction's end only with what comes after it.
     *
     * @param atLeast whether counting was ended because there are many
     */
    public record Count(long events, boolean atLeast) {

        @Override
        public String toString() {
            return (events == 0 ? "" : atLeast ? "at least " : "up to ")
                    + events
                    + (events == 1 ? " event" : " events");
        }
    }

    /** Whether it is sure that no event is lost. */
    public boolean isNone() {
        return count.map(found -> found.events() == 0 && !found.atLeast()).orElse(false);
    }

    /** In words, to be read after "loses" and before "would be lost". */
    @Override
    public String toString() {
        if (isNone()) {
            return "no event";
        }
        String in = bytes == 0 ? "" : " in " + Words.bytes(bytes) + " of WAL";
        if (sentAgainSince.isEmpty()) {
            return count.map(Count::toString).orElse("events that cannot be counted (" + uncounted + ")") + in;
        }
        return "only those that were written before " + sentAgainSince.get() + " or are not in the outbox ("
                + count.map(found -> "of " + found + in).orElse("count unknown: " + uncounted) + ")";
    }
}
