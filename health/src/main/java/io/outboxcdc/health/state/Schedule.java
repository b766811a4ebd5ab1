package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.connect.offset.Cadence;

import java.time.Duration;
import java.util.OptionalDouble;

/** The declared time between the runs of a slot's reader. Until a run is overdue, the slot needs no client and has no lag. */
public record Schedule(Duration interval) {

    /** The first attempt may be a late run that is about to confirm. */
    private static final int FAILED_ATTEMPTS = 2;

    /** The longest time between two confirmations. Runs vary in length, so one may be late by a quarter of the interval. */
    public Duration allowance() {
        return interval.plus(interval.dividedBy(4));
    }

    public Cadence cadence() {
        return new Cadence(Duration.ZERO, allowance());
    }

    /** How much older the confirmed position is than the schedule allows. */
    public TimeLag lag(TimeLag confirmed) {
        double late = confirmed.seconds() - allowance().toMillis() / 1000.0;
        return late > 0 ? new TimeLag(late, confirmed.atLeast()) : new TimeLag(0, false);
    }

    /** Replaces the findings that assume a client which is always connected. */
    public StateFinding adapt(StateFinding finding, Observation sample) {
        boolean inactive = finding.state() == SlotState.INACTIVE;
        if (secondsLeft(sample) >= 0) {
            return inactive ? betweenRuns(sample) : finding;
        }
        if (!inactive && !finding.state().flows() && finding.state() != SlotState.STALLED_DOWNSTREAM) {
            return finding;
        }
        if (sample.reconnections() >= FAILED_ATTEMPTS) {
            return overdue(SlotState.STALLED_DOWNSTREAM, "the client reconnects without progress", sample);
        }
        return inactive ? overdue(SlotState.INACTIVE, "the client has missed a run", sample) : finding;
    }

    /** The growth to forecast with. WAL that the next run releases before any limit does not count. */
    public double growth(Observation sample, TimeSeries heads) {
        SlotFacts slot = sample.slot().orElseThrow();
        ServerFacts server = sample.server().value().orElseThrow();
        double headroom = Retention.Limits.of(server, true).headroom(slot.retainedBytes(server.head()));
        double rate = WalRate.expected(heads, (double) sinceProgress(sample).toSeconds(), headroom);
        OptionalDouble growth = OptionalDouble.of(rate);
        double left = secondsLeft(sample);
        boolean limitComesFirst = Forecast.of(slot, server, growth, growth)
                .first()
                .filter(limit -> limit.seconds() <= left)
                .isPresent();
        return left < 0 || limitComesFirst ? rate : 0;
    }

    private StateFinding betweenRuns(Observation sample) {
        Retention retention = sample.retention();
        String cause = "the client runs every " + Words.duration(interval)
                + (retention.isOverdue() ? ", but the slot retains " + retention.describe() : "");
        return retention.isCostly()
                ? new StateFinding(
                        SlotState.RETAINING_WAL,
                        cause,
                        "Check that each run reads all changes, and that no transaction stays open.")
                : new StateFinding(SlotState.OK, cause, "");
    }

    private StateFinding overdue(SlotState state, String why, Observation sample) {
        return new StateFinding(
                state,
                why + ": it should run every " + Words.duration(interval) + ", and has confirmed nothing for "
                        + Words.duration(sinceProgress(sample)),
                "Check the job that reads the slot, and its log.",
                why);
    }

    private double secondsLeft(Observation sample) {
        return allowance().minus(sinceProgress(sample)).toMillis() / 1000.0;
    }

    private static Duration sinceProgress(Observation sample) {
        return Duration.between(sample.memory().progressed(), sample.now());
    }
}
