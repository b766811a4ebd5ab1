package io.outboxcdc.operations.slot;

import io.outboxcdc.pipeline.Words;

import java.time.Instant;
import java.util.Optional;

/**
 * What a slot operation would skip.
 *
 * @param bytes of WAL
 * @param count empty if the events cannot be counted
 * @param uncounted the reason for that, or empty text
 * @param replaySince the start of the replay that follows, if any
 */
public record Loss(long bytes, Optional<Count> count, String uncounted, Optional<Instant> replaySince) {

    public static final Loss NONE = new Loss(0, Optional.of(new Count(0, false)), "");

    public Loss(long bytes, Optional<Count> count, String uncounted) {
        this(bytes, count, uncounted, Optional.empty());
    }

    public Loss withReplaySince(Instant time) {
        return new Loss(bytes, count, uncounted, Optional.of(time));
    }

    /**
     * An upper bound, because Connect's offset records the end of a transaction only with the next one.
     *
     * @param atLeast whether counting stopped at its limit
     */
    public record Count(long events, boolean atLeast) {

        @Override
        public String toString() {
            return (events == 0 ? "" : atLeast ? "at least " : "up to ") + Words.count(events, "event");
        }
    }

    /** Whether it is sure that no event is lost. */
    public boolean isNone() {
        return count.map(found -> found.events() == 0 && !found.atLeast()).orElse(false);
    }

    /** A phrase that fits after "loses" and before "would be lost". */
    @Override
    public String toString() {
        if (isNone()) {
            return "no event";
        }
        String in = bytes == 0 ? "" : " in " + Words.bytes(bytes) + " of WAL";
        if (replaySince.isEmpty()) {
            return count.map(Count::toString).orElse("events that cannot be counted (" + uncounted + ")") + in;
        }
        return "only those that were written before " + replaySince.get() + " or are not in the outbox ("
                + count.map(found -> "of " + found + in).orElse("count unknown: " + uncounted) + ")";
    }
}
