package io.outboxcdc.operations.recovery;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The operator's choices for a recovery.
 *
 * @param removed what to do with rows whose records Kafka may have removed; empty to refuse where that is uncertain
 * @param unattended whether a service decides, rather than an operator
 * @param full whether to ignore the audit's checkpoints, and verify all rows afterwards
 */
public record RecoveryOptions(
        Optional<Instant> since,
        boolean acceptLoss,
        Optional<Removed> removed,
        Duration maxWritePause,
        boolean unattended,
        boolean full) {
    public enum Removed {
        REPLAY,
        SKIP
    }

    /** Whether checkpoints and the connector's offset may vouch for records, including those that Kafka has removed since. */
    boolean trustsPast() {
        return !full && !removed.equals(Optional.of(Removed.REPLAY));
    }
}
