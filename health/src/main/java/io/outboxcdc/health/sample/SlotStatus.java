package io.outboxcdc.health.sample;

import io.outboxcdc.health.state.EscalationPolicy;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.StateFinding;
import io.outboxcdc.health.state.TimeLag;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.model.ExpectedSlot;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/** A slot's state and when it began. The measures are from the last successful sample. */
public record SlotStatus(StateFinding finding, Instant since, Observation observation, Measures measures) {

    /**
     * A slot's measures.
     *
     * @param facts empty if the slot is missing or was never read
     * @param growth of retained WAL, in bytes per second
     * @param spilledRecently bytes in the last ten minutes
     */
    public record Measures(
            Optional<SlotFacts> facts,
            long retainedBytes,
            long unconfirmedBytes,
            long heldBeforeConfirmBytes,
            TimeLag lag,
            long offsetGapBytes,
            long offsetAheadBytes,
            OptionalDouble growth,
            Forecast forecast,
            long spilledRecently) {

        public static final Measures NONE = new Measures(
                Optional.empty(), 0, 0, 0, new TimeLag(0, false), 0, 0, OptionalDouble.empty(), Forecast.NONE, 0);

        /** Infinite without a limit. */
        public double safeWalBytes() {
            OptionalLong safe = facts.map(SlotFacts::safeWalSize).orElse(OptionalLong.empty());
            return safe.isPresent() ? (double) safe.getAsLong() : Double.POSITIVE_INFINITY;
        }
    }

    public ExpectedSlot expected() {
        return observation.expected();
    }

    /** Adds the forecast, which needs the growth of all the server's slots. */
    SlotStatus withForecast(ServerFacts server, OptionalDouble serverGrowth, Imminence loss) {
        Forecast forecast = measures.facts
                .map(slot -> forecast(slot, server, serverGrowth, loss))
                .orElse(Forecast.NONE);
        return new SlotStatus(
                finding,
                since,
                observation,
                new Measures(
                        measures.facts,
                        measures.retainedBytes,
                        measures.unconfirmedBytes,
                        measures.heldBeforeConfirmBytes,
                        measures.lag,
                        measures.offsetGapBytes,
                        measures.offsetAheadBytes,
                        measures.growth,
                        forecast,
                        measures.spilledRecently));
    }

    private Forecast forecast(SlotFacts slot, ServerFacts server, OptionalDouble serverGrowth, Imminence loss) {
        Forecast current = Forecast.of(slot, server, measures.growth, serverGrowth);
        boolean settled = finding.state() == SlotState.OK || slot.isLost();
        Forecast ofWal = current.withLossImminent(loss.after(
                observation.now(),
                current.slotLostSeconds(),
                settled ? Double.POSITIVE_INFINITY : measures.safeWalBytes()));
        // A client that runs on a schedule leaves a healthy slot inactive.
        boolean returnsInTime = finding.state() == SlotState.OK
                && observation.cadence().confirmationDelay().toSeconds()
                        < server.settings().idleSlotTimeoutSeconds();
        return returnsInTime ? ofWal : ofWal.withIdleTimeout(slot, server);
    }

    /** Whether a task should be reading the slot, and is not. */
    public boolean lacksReader() {
        if (observation.mismatch().readerMissing()) {
            return true;
        }
        ReportedState state = observation.reported();
        if (state.isHalted() || observation.isKafkaDown()) {
            return false;
        }
        // A failed task does not count if another fault has its own page.
        boolean stalledByFailure = state.hasFailed() && finding.state().impact() == SlotState.Impact.STALLED;
        boolean hasNoRunningTask = observation.connectorFacts().isPresent() && !state.taskRuns();
        boolean readByAnother = hasNoRunningTask && finding.state().flows();
        return stalledByFailure || readByAnother;
    }

    /** The limit that the slot's WAL reaches first, in the words of an alert. */
    public Optional<Forecast.Event> nextLimit() {
        Forecast forecast = measures.forecast();
        return forecast.first()
                .map(event -> forecast.slotLostSeconds().equals(OptionalDouble.of(event.seconds()))
                        ? new Forecast.Event(
                                "slot " + expected().slot() + " will be lost" + forecast.causeOfLoss(), event.seconds())
                        : Forecast.Event.fullDisk(event.seconds()));
    }

    /** How to gain time for a slot that is minutes from its limit; empty if there is no hurry, or no room. */
    public Optional<String> timeAdvice() {
        return observation
                .server()
                .value()
                .flatMap(server -> observation
                        .slot()
                        .flatMap(slot -> EscalationPolicy.raiseAdvice(server, slot, measures.forecast())));
    }

    public double standstillSeconds() {
        return measures.unconfirmedBytes == 0
                ? 0
                : Math.max(0, observation.standstill().toMillis() / 1000.0);
    }

    /**
     * Whether a limit is too near to find and fix a cause first. Each burst of writes moves a forecast across that threshold, and
     * the next step must not change with it. So the limit stays imminent until the headroom grows, or the bursts end. Not thread-safe.
     */
    static final class Imminence {

        private static final Duration LONGEST_PAUSE = Duration.ofMinutes(30);

        private Optional<Instant> lastImminent = Optional.empty();
        private double leastHeadroom;

        /** Adds a sample. {@code headroom} is in bytes, and infinite if nothing approaches the limit. */
        boolean after(Instant now, OptionalDouble secondsLeft, double headroom) {
            if (EscalationPolicy.isImminent(secondsLeft)) {
                lastImminent = Optional.of(now);
                leastHeadroom = Math.max(0, headroom);
                return true;
            }
            leastHeadroom = Math.max(0, Math.min(leastHeadroom, headroom));
            lastImminent = lastImminent
                    .filter(any -> Double.isFinite(headroom) && headroom <= leastHeadroom * Forecast.HEADROOM_GROWN)
                    .filter(time -> Duration.between(time, now).abs().compareTo(LONGEST_PAUSE) < 0);
            return lastImminent.isPresent();
        }
    }
}
