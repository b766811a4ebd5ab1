package io.outboxcdc.monitor.alert;

import java.time.Duration;
import java.time.Instant;

/**
 * The cause of a firing alert. It can change: Kafka recovers, for example, but an operator has stopped the connector, so the
 * slot stays inactive. The earlier remedy is then wrong, and the alert is resent once the new cause has persisted.
 *
 * @param told the reported cause; empty if the rule has only one
 * @param found the latest cause
 * @param since when the latest cause was first seen
 * @param changed whether another cause was reported earlier
 */
public record Reason(String told, String found, Instant since, boolean changed) {

    private static final Duration LASTS = Duration.ofMinutes(1);

    static Reason of(String found, Instant now) {
        return new Reason(found, found, now, false);
    }

    Reason after(String next, Instant now) {
        if (!next.equals(found)) {
            return new Reason(told, next, now, changed);
        }
        return Duration.between(since, now).abs().compareTo(LASTS) >= 0
                ? new Reason(found, found, since, changed || !found.equals(told))
                : this;
    }
}
