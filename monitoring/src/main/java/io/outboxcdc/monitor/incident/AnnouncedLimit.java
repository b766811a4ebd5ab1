package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.state.EscalationPolicy;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * When the last notification said that a limit would be reached. A batch job can bring that much closer while the same alert fires.
 *
 * @param overtaken since when the limit has been near, and much closer than expected
 * @param receded when the limit was last hours away, as after a burst; empty if it has not been, and in older state files
 */
record AnnouncedLimit(Instant time, Optional<Instant> overtaken, Optional<Instant> receded) {

    /** Outlasts a single burst of WAL, which distorts the forecast. */
    private static final Duration CONFIRMED_AFTER = Duration.ofSeconds(15);

    /** Empty without a forecast. */
    static Optional<AnnouncedLimit> of(OptionalDouble secondsLeft, Instant now) {
        return secondsLeft.stream()
                .mapToObj(seconds -> new AnnouncedLimit(
                                now.plusSeconds((long) seconds), Optional.empty(), Optional.empty())
                        .after(secondsLeft, now))
                .findFirst();
    }

    AnnouncedLimit after(OptionalDouble secondsLeft, Instant now) {
        double left = secondsLeft.orElse(Double.POSITIVE_INFINITY);
        boolean muchCloser = EscalationPolicy.isImminent(secondsLeft)
                && now.plusSeconds((long) left).plus(Incidents.SETTLING).isBefore(time);
        boolean returns = receded.isPresent() && left < EscalationPolicy.EMERGENCY.seconds();
        // The forecast of a client that still advances can swing, which says nothing until the announced time has
        // passed.
        boolean recedes = secondsLeft.isPresent()
                && isFar(left)
                && (now.isAfter(time)
                        || isFar((double) Duration.between(now, time).toSeconds()));
        return new AnnouncedLimit(
                time,
                muchCloser || returns ? Optional.of(overtaken.orElse(now)) : Optional.empty(),
                recedes ? Optional.of(now) : receded);
    }

    private static boolean isFar(double seconds) {
        return seconds > EscalationPolicy.ACT.seconds();
    }

    /** Whether the limit is near again, after a time in which it could wait. Its alert has kept firing, and cannot say so. */
    boolean hasReturned() {
        return receded.isPresent() && overtaken.isPresent();
    }

    boolean needsCorrection(Instant now) {
        return overtaken
                .filter(since -> Duration.between(since, now).abs().compareTo(CONFIRMED_AFTER) >= 0)
                .isPresent();
    }
}
