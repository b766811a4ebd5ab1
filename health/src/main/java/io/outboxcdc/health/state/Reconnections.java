package io.outboxcdc.health.state;

import io.outboxcdc.sql.internal.task.Lsn;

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

    /** The time between the last two attempts. A scheduled job retries less often than a service. */
    private Duration pace = Duration.ZERO;

    private final Duration steady;

    public Reconnections(Optional<Schedule> schedule) {
        // A scheduled run may stay connected for its whole interval.
        steady = schedule.map(Schedule::allowance)
                .filter(time -> time.compareTo(STEADY) > 0)
                .orElse(STEADY);
    }

    public int after(Instant now, SlotFacts slot, Lsn flushed) {
        SlotFacts before = previous.orElse(slot);
        previous = Optional.of(slot);
        // An attempt that fails between two samples shows only in the decoding statistics.
        boolean attempted = slot.active()
                ? !slot.slot().activePid().equals(before.slot().activePid())
                : !before.active() && decoded(slot) > decoded(before);
        Duration sinceAttempt = Duration.between(lastAttempt, now).abs();
        if (!slot.confirmed().equals(before.confirmed()) || slot.unconfirmedBytes(flushed) == 0) {
            attempts = 0;
        } else if (attempted) {
            pace = attempts == 0 ? Duration.ZERO : sinceAttempt;
            attempts++;
            lastAttempt = now;
        } else if (slot.active() && sinceAttempt.compareTo(steady) > 0) {
            attempts = 0;
        } else if (!slot.active() && sinceAttempt.compareTo(GIVEN_UP.plus(pace)) > 0) {
            // The client seems to have given up. If it returns, the count continues.
            return 0;
        }
        return attempts;
    }

    private static long decoded(SlotFacts slot) {
        return slot.decoding()
                .map(decoding -> decoding.identity().transactions())
                .orElse(0L);
    }
}
