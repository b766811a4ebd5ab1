package io.outboxcdc.health.state;

import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Corrects the lag after a stall. The slot's position stays old until the next offset flush, although the backlog has been
 * delivered. Heartbeats do not prove that, so they count for one flush only, and again only once the slot has advanced. Not thread-safe.
 */
public final class Resumption {

    private boolean stalled;
    private Instant resumed = Instant.EPOCH;
    private Optional<Lsn> resumedAt = Optional.empty();

    /** Adds a sample, and returns its lag. {@code sent} is the age of the walsender's position. */
    public TimeLag after(Observation sample, TimeLag lag, TimeLag sent) {
        Optional<Duration> overdue = sample.heartbeatOverdue()
                .filter(late -> DeliveryLag.isStreaming(sample) && late.compareTo(DeliveryLag.GRACE) <= 0);
        if (overdue.isEmpty()) {
            stalled = true;
            return lag;
        }
        Optional<Lsn> confirmed = sample.slot().flatMap(SlotFacts::confirmed);
        if (stalled && !confirmed.equals(resumedAt)) {
            resumed = sample.now();
            resumedAt = confirmed;
        }
        stalled = false;
        Duration flush = sample.cadence().offsetFlush();
        boolean awaitsFlush = !flush.isZero()
                && Duration.between(resumed, sample.now()).abs().compareTo(flush.plus(DeliveryLag.GRACE)) <= 0;
        double measured = sent.seconds() + overdue.get().toSeconds();
        return awaitsFlush && measured < lag.seconds() ? new TimeLag(measured, lag.atLeast()) : lag;
    }
}
