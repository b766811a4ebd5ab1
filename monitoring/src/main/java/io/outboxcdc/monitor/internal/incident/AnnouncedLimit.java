package io.outboxcdc.monitor.internal.incident;

import io.outboxcdc.health.internal.state.EscalationPolicy;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * When the last notification said that a limit would be reached. A batch job can bring that much closer while the same alert fires.
 *
 * @param overtaken since when the limit has been imminent, and much closer than announced
 */
record AnnouncedLimit(Instant time, Optional<Instant> overtaken) {

    /** Outlasts a single burst of WAL, which distorts the forecast. */
    private static final Duration CONFIRMED_AFTER = Duration.ofSeconds(15);

    /** Empty without a forecast. */
    static Optional<AnnouncedLimit> of(OptionalDouble secondsLeft, Instant now) {
        return secondsLeft.stream()
                .mapToObj(seconds -> new AnnouncedLimit(now.plusSeconds((long) seconds), Optional.empty()))
                .findFirst();
    }

    AnnouncedLimit after(OptionalDouble secondsLeft, Instant now) {
        boolean muchCloser = EscalationPolicy.isImminent(secondsLeft)
                && now.plusSeconds((long) secondsLeft.orElseThrow())
                        .plus(Incidents.SETTLING)
                        .isBefore(time);
        return new AnnouncedLimit(time, muchCloser ? Optional.of(overtaken.orElse(now)) : Optional.empty());
    }

    boolean needsCorrection(Instant now) {
        return overtaken
                .filter(since -> Duration.between(since, now).abs().compareTo(CONFIRMED_AFTER) >= 0)
                .isPresent();
    }
}
