package io.outboxcdc.health.state;

import java.time.Duration;

/**
 * Follows the backlog of a client that advances, but has fallen behind. Under a periodic job, a backlog that grows also shrinks
 * between the runs, so it counts as being worked off only once it has gone unusually long without a new peak. Not thread-safe.
 */
final class BacklogTrend {

    private final TimeSeries bytes = new TimeSeries(Duration.ofDays(1).toMillis());
    private long peak;
    private long peakMillis;
    private long lowSincePeak;
    private long longestWithoutPeak;

    void add(long millis, long backlog) {
        boolean first = bytes.latest().filter(last -> last.millis() <= millis).isEmpty();
        if (first || backlog >= peak) {
            longestWithoutPeak = first ? 0 : Math.max(longestWithoutPeak, millis - peakMillis);
            peak = backlog;
            peakMillis = millis;
            lowSincePeak = backlog;
        }
        lowSincePeak = Math.min(lowSincePeak, backlog);
        bytes.add(millis, backlog);
    }

    void clear() {
        bytes.clear();
    }

    /** Bytes per second. {@code stepSeconds} is the usual time between two advances of the client. */
    double growth(double stepSeconds, double headroom) {
        if (bytes.latest().isEmpty()) {
            return 0;
        }
        TimeSeries.Point last = bytes.latest().get();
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
