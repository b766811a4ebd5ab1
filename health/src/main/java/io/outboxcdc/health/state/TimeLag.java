package io.outboxcdc.health.state;

import io.outboxcdc.health.state.TimeSeries.Point;
import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Instant;
import java.util.Iterator;
import java.util.Optional;

/**
 * The age of a WAL position. Unlike the server's lag columns, it also covers an inactive slot.
 *
 * @param atLeast whether the position is older than all samples
 */
public record TimeLag(double seconds, boolean atLeast) {

    private static final double MILLIS = 1000;

    /** Interpolates in {@code heads}, the end of the WAL over time. */
    public static TimeLag of(TimeSeries heads, Lsn confirmed, long nowMillis) {
        long target = confirmed.position();
        Iterator<Point> points = heads.newestFirst();
        if (!points.hasNext()) {
            return new TimeLag(0, true);
        }
        Point later = points.next();
        if (later.value() <= target) {
            return new TimeLag(0, false);
        }
        while (points.hasNext()) {
            Point earlier = points.next();
            if (earlier.value() <= target) {
                double part = (double) (target - earlier.value()) / (later.value() - earlier.value());
                double passed = earlier.millis() + part * (later.millis() - earlier.millis());
                return new TimeLag(Math.max(0, nowMillis - passed) / MILLIS, false);
            }
            later = earlier;
        }
        return new TimeLag(Math.max(0, nowMillis - later.millis()) / MILLIS, true);
    }

    /** The lag if nothing was waiting at {@code idleUntil}. */
    public TimeLag since(Optional<Instant> idleUntil, Instant now) {
        return idleUntil
                .map(time -> (now.toEpochMilli() - time.toEpochMilli()) / MILLIS)
                .filter(most -> most <= seconds)
                .map(most -> new TimeLag(most, false))
                .orElse(this);
    }
}
