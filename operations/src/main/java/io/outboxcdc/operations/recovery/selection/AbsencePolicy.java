package io.outboxcdc.operations.recovery.selection;

import java.time.Instant;
import java.util.Optional;

/**
 * How to treat the rows whose records Kafka may have removed.
 *
 * @param offsetTime the commit time in the connector's offset
 * @param contiguous whether the connector stopped at the gap, so that a delivered event vouches for those committed before it
 */
public record AbsencePolicy(Mode mode, Optional<Instant> offsetTime, boolean contiguous) {
    /** Which rows without a record are skipped. */
    public enum Mode {
        /** None. */
        REPLAY_ALL,
        /** Those whose absence an operator has accepted. */
        REPLAY_REMOVED,
        /** Also the delivered ones, and those that the audit lists as unverified. */
        MANUAL,
        /** As {@link #MANUAL}, and those that may or may not have been delivered. */
        SKIP_UNCERTAIN,
        /** As {@link #MANUAL}, and the audit's missing events that a delivered one has overtaken, whose replay causes duplicates. */
        UNATTENDED
    }

    /** A policy that knows nothing about the connector's position. */
    public static AbsencePolicy of(Mode mode) {
        return new AbsencePolicy(mode, Optional.empty(), false);
    }
}
