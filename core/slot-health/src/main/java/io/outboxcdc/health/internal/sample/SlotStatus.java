package io.outboxcdc.health.internal.sample;

import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.health.internal.state.Forecast;
import io.outboxcdc.health.internal.state.Observation;
import io.outboxcdc.health.internal.state.SlotFacts;
import io.outboxcdc.health.internal.state.StateFinding;
import io.outboxcdc.health.internal.state.TimeLag;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalDouble;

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
    }

    public ExpectedSlot expected() {
        return observation.expected();
    }
}
