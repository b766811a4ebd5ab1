package io.outboxcdc.health.state;

import io.outboxcdc.health.state.TimeSeries.Point;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Expects the server to write what it wrote from this minute a week ago, or else yesterday, plus the rate by which the last hours
 * exceeded the same hours then.
 *
 * @param heads the end of the WAL over time, the oldest first
 * @param period in milliseconds
 */
record LoadHistory(List<Point> heads, long period) {

    private static final long COMPARED = Duration.ofHours(3).toMillis();
    private static final long LEAST_COMPARED = Duration.ofHours(1).toMillis();

    /** Empty without a day of history. */
    static Optional<LoadHistory> of(TimeSeries series) {
        List<Point> heads = series.points();
        long span = heads.isEmpty()
                ? 0
                : heads.getLast().millis() - heads.getFirst().millis();
        return Stream.of(Duration.ofDays(7), Duration.ofDays(1))
                .map(Duration::toMillis)
                .filter(period -> span >= period + LEAST_COMPARED)
                .findFirst()
                .map(period -> new LoadHistory(heads, period));
    }

    /**
     * The average growth until a backlog has grown by {@code headroom}, in bytes per second. Zero if a client of this speed works it
     * off first.
     */
    double growth(double headroom, double speed, double backlog) {
        long from = now() - period;
        double drift = excess() - speed;
        double gainPerPeriod = written(from, now()) + drift * seconds(period);
        double base = position(from);
        double first = Double.POSITIVE_INFINITY;
        double earlierGain = 0;
        double earlierTime = 0;
        for (Point point : heads.subList(indexAfter(from), heads.size())) {
            double time = seconds(point.millis() - from);
            double gain = point.value() - base + drift * time;
            // The number of whole periods after which the backlog reaches the limit at this point.
            double periods = gain >= headroom ? 0 : Math.ceil((headroom - gain) / gainPerPeriod);
            if (gain > earlierGain && (gain >= headroom || gainPerPeriod > 0)) {
                double share = (headroom - periods * gainPerPeriod - earlierGain) / (gain - earlierGain);
                first = Math.min(
                        first, periods * seconds(period) + earlierTime + Math.max(0, share) * (time - earlierTime));
            }
            if (gain >= headroom) {
                break;
            }
            if (gain < -backlog) {
                return 0;
            }
            earlierGain = gain;
            earlierTime = time;
        }
        return headroom / first;
    }

    private double excess() {
        long window = Math.min(COMPARED, now() - period - heads.get(0).millis());
        double more = written(now() - window, now()) - written(now() - period - window, now() - period);
        return Math.max(0, more) / seconds(window);
    }

    private double written(long from, long until) {
        return position(until) - position(from);
    }

    /** Interpolates between two samples. */
    private double position(long millis) {
        int next = Math.min(indexAfter(millis), heads.size() - 1);
        Point before = heads.get(next - 1);
        Point after = heads.get(next);
        double share = (double) (millis - before.millis()) / (after.millis() - before.millis());
        return before.value() + share * (after.value() - before.value());
    }

    private int indexAfter(long millis) {
        int found = Collections.binarySearch(heads, new Point(millis, 0), Comparator.comparingLong(Point::millis));
        return found >= 0 ? found + 1 : -found - 1;
    }

    private long now() {
        return heads.getLast().millis();
    }

    private static double seconds(long millis) {
        return millis / 1000.0;
    }
}
