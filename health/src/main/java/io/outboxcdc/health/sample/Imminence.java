package io.outboxcdc.health.sample;

import io.outboxcdc.health.state.EscalationPolicy;
import io.outboxcdc.health.state.Forecast;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Whether a limit is too near to find and fix a cause first. Each burst of writes moves a forecast across that threshold, and
 * the next step must not change with it. So the limit stays imminent until the headroom grows, or the bursts end. Not thread-safe.
 */
final class Imminence {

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
