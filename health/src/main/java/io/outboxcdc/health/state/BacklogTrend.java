package io.outboxcdc.health.state;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalDouble;

/**
 * Follows the backlog of a client that advances, but has fallen behind. Under a periodic job, a backlog that grows also shrinks
 * between the runs, so it counts as being worked off only once it has gone unusually long without a new peak. Not thread-safe.
 */
final class BacklogTrend {

    private static final long SPEED_MILLIS = Duration.ofHours(1).toMillis();

    private final TimeSeries bytes = new TimeSeries(Duration.ofDays(1).toMillis());
    private final Deque<TimeSeries.Point> positions = new ArrayDeque<>();
    private long peak;
    private long peakMillis;
    private long lowSincePeak;
    private long longestWithoutPeak;

    /** {@code position} is how far the client has come. */
    void add(long millis, long position, long backlog) {
        boolean first = bytes.latest().filter(last -> last.millis() <= millis).isEmpty();
        if (first || backlog >= peak) {
            longestWithoutPeak = first ? 0 : Math.max(longestWithoutPeak, millis - peakMillis);
            peak = backlog;
            peakMillis = millis;
            lowSincePeak = backlog;
        }
        lowSincePeak = Math.min(lowSincePeak, backlog);
        bytes.add(millis, backlog);
        positions.removeIf(old -> old.millis() >= millis || old.millis() < millis - SPEED_MILLIS);
        positions.add(new TimeSeries.Point(millis, position));
    }

    void clear() {
        bytes.clear();
        positions.clear();
    }

    /** Bytes per second. {@code stepSeconds} is the usual time between two advances of the client. */
    double growth(double stepSeconds, double headroom, TimeSeries heads) {
        if (bytes.latest().isEmpty()) {
            return 0;
        }
        TimeSeries.Point last = bytes.latest().get();
        OptionalDouble known = WalRate.ofKnownLoad(heads, speed(), (double) last.value(), headroom);
        return known.orElseGet(() -> trend(last, stepSeconds, headroom));
    }

    private double speed() {
        long millis = positions.getLast().millis() - positions.getFirst().millis();
        return millis == 0
                ? 0
                : 1000.0 * (positions.getLast().value() - positions.getFirst().value()) / millis;
    }

    private double trend(TimeSeries.Point last, double stepSeconds, double headroom) {
        long dip = peak - last.value();
        boolean workedOff =
                last.millis() - peakMillis > WalRate.NEW * Math.max((double) longestWithoutPeak, stepSeconds * 1000)
                        && last.value() - lowSincePeak < dip;
        if (workedOff) {
            return 0;
        }
        // It is a peak that reaches the limit, so the part of the headroom that the dip has freed does not count.
        return WalRate.expected(bytes, Double.POSITIVE_INFINITY) / (headroom > dip ? 1 - dip / headroom : 1);
    }
}
