package io.outboxcdc.monitor.alert;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The cause of a firing alert. It can change: Kafka recovers, for example, but an operator has stopped the connector, so the
 * slot stays inactive. The earlier remedy is then wrong, and the alert is resent once the new cause has persisted.
 *
 * @param told what the receivers were last given as the cause; empty if the rule has only one
 * @param found the latest cause
 * @param since when the latest cause was first seen
 * @param changed whether another cause was reported earlier
 * @param wording the reported cause in a version's words; empty in older state files
 */
public record Reason(String told, String found, Instant since, boolean changed, Optional<Wording> wording) {

    private static final Duration LASTS = Duration.ofMinutes(1);
    private static final String VERSION =
            String.valueOf(Reason.class.getPackage().getImplementationVersion());

    public record Wording(String version, String text) {}

    static Reason of(String found, Instant now) {
        return new Reason(found, found, now, false, Optional.of(new Wording(VERSION, found)));
    }

    /** Another version may have other words for the same cause, so the first cause that lasts after an upgrade counts as told. */
    Reason after(String next, Instant now) {
        if (!next.equals(found)) {
            return new Reason(told, next, now, changed, wording);
        }
        if (Duration.between(since, now).abs().compareTo(LASTS) < 0) {
            return this;
        }
        boolean isNew = wording.filter(known -> known.version.equals(VERSION) && !known.text.equals(found))
                .isPresent();
        return new Reason(
                isNew ? found : told, found, since, changed || isNew, Optional.of(new Wording(VERSION, found)));
    }
}
