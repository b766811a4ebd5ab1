package io.outboxcdc.health.sample;

import io.outboxcdc.health.state.DeliveryLag;
import io.outboxcdc.health.state.DeliveryLag.Resumption;
import io.outboxcdc.health.state.Growth;
import io.outboxcdc.health.state.IdleDetector;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.Schedule;
import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.health.state.TimeLag;
import io.outboxcdc.health.state.TimeSeries;
import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/** Estimates a slot's lag from its samples. Not thread-safe. */
final class LagTrack {

    private final IdleDetector idle;
    private final Optional<Schedule> schedule;
    private final Thresholds thresholds;
    private final Resumption resumption = new Resumption();
    private Growth.Ages ages = Growth.Ages.NONE;
    private boolean lagEstablished;

    LagTrack(IdleDetector idle, Optional<Schedule> schedule, Thresholds thresholds) {
        this.idle = idle;
        this.schedule = schedule;
        this.thresholds = thresholds;
    }

    Growth.Ages ages() {
        return ages;
    }

    /** Adds the lag to a sample. */
    Observation addTo(Observation sample, TimeSeries heads) {
        Instant now = sample.now();
        Function<Lsn, TimeLag> age = position -> TimeLag.of(heads, position, now.toEpochMilli());
        Optional<TimeLag> ofSent =
                sample.walsender().flatMap(SlotFacts.Walsender::sent).map(age);
        long tolerated = thresholds.catchingUpLag().toSeconds();
        Optional<Instant> idleUntil = idle.after(
                sample,
                !mustConfirm(sample)
                        && ofSent.filter(lag -> !lag.atLeast() && lag.seconds() <= tolerated)
                                .isPresent());
        TimeLag confirmed = sample.slot()
                .flatMap(SlotFacts::confirmed)
                .filter(any -> !idleUntil.equals(Optional.of(now)))
                .map(age)
                .orElse(new TimeLag(0, false))
                .since(idleUntil, now);
        ages = new Growth.Ages(
                confirmed, ofSent.orElse(confirmed).since(idleUntil.map(time -> time.minusSeconds(tolerated)), now));
        TimeLag lag = schedule.map(runs -> runs.lag(confirmed))
                .orElseGet(() -> resumption.after(sample, DeliveryLag.of(sample, confirmed, ages.sent()), ages.sent()));
        if (sample.recovery().isPresent()) {
            // The events of a recovery are late by design. One that stalls is reported as such.
            lag = new TimeLag(0, false);
        } else if (lagEstablished && sample.isSlotActive() && lag.seconds() <= tolerated) {
            // The evidence of a recent offset can expire shortly before the next flush.
            lag = new TimeLag(lag.seconds(), false);
        }
        lagEstablished = sample.isSlotActive() && !lag.atLeast();
        return sample.with(lag, idleUntil);
    }

    /** Whether only a confirmation ends the lag. A client that connects briefly may receive everything and keep nothing. */
    private boolean mustConfirm(Observation sample) {
        boolean returnsLate = !sample.expected().isReadByConnector()
                && sample.reconnections() > 0
                && ages.confirmed().seconds()
                        > sample.cadence().confirmationDelay().toSeconds();
        return schedule.isPresent() || returnsLate;
    }
}
