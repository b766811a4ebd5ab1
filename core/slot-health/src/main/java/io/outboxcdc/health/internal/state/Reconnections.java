package io.outboxcdc.health.internal.state;

import io.outboxcdc.admin.internal.state.Lsn;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Counts a client's attempts to read a slot since the slot last advanced. Not thread-safe. */
public final class Reconnections {

    /** A restart or a rebalance takes fewer attempts. */
    static final int LOOP = 3;

    /** A connection that lasts this long ends the loop, before its alert would fire. */
    private static final Duration STEADY = Duration.ofSeconds(45);

    private static final Duration GIVEN_UP = Duration.ofMinutes(2);

    private Optional<SlotFacts> previous = Optional.empty();
    private Instant lastAttempt = Instant.EPOCH;
    private int attempts;

    public int after(Instant now, SlotFacts slot, Lsn flushed) {
        SlotFacts before = previous.orElse(slot);
        previous = Optional.of(slot);
        // An attempt that fails between two samples shows only in the decoding statistics.
        boolean attempted = slot.active()
                ? !slot.slot().activePid().equals(before.slot().activePid())
                : !before.active() && decoded(slot) > decoded(before);
        if (!slot.confirmed().equals(before.confirmed()) || slot.unconfirmedBytes(flushed) == 0) {
            attempts = 0;
        } else if (attempted) {
            attempts++;
            lastAttempt = now;
        } else if (Duration.between(lastAttempt, now).abs().compareTo(slot.active() ? STEADY : GIVEN_UP) > 0) {
            attempts = 0;
        }
        return attempts;
    }

    private static long decoded(SlotFacts slot) {
        return slot.decoding()
                .map(decoding -> decoding.identity().transactions())
                .orElse(0L);
    }
}
