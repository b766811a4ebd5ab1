package io.outboxcdc.health.state;

import java.time.Duration;
import java.util.Map;

/**
 * The limits between slot states.
 *
 * @param stalledAfter how late a confirmation may be, given the {@link Cadence}
 * @param heldByTransactionBytes the confirmed WAL that an open transaction may retain
 * @param writerAge the age from which a transaction is reported
 * @param unsentBytes the backlog that counts as backpressure
 * @param schedules the time between the runs of each scheduled reader, by {@code database/slot}
 */
public record Thresholds(
        Duration stalledAfter,
        Duration catchingUpLag,
        long heldByTransactionBytes,
        Duration writerAge,
        long unsentBytes,
        Map<String, Duration> schedules) {

    private static final long MB = 1024 * 1024;

    /** The defaults of the monitor's configuration. */
    public static final Thresholds USUAL = new Thresholds(
            Duration.ofSeconds(30), Duration.ofSeconds(15), 64 * MB, Duration.ofSeconds(60), 16 * MB, Map.of());
}
