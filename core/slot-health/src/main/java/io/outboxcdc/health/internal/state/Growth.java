package io.outboxcdc.health.internal.state;

import java.time.Duration;
import java.util.OptionalDouble;
import java.util.stream.LongStream;

/**
 * Estimates how fast retained WAL grows. Retained WAL drops at each confirmation, so the rate is taken between the lowest
 * values of a time window's older and newer half. The result is the highest rate of three windows. A window yields zero if
 * growth has stopped in its last quarter, as after a bulk load.
 */
public final class Growth {

    /** The samples in the longest window, including both ends. */
    static final int MAX_SAMPLES = 721;

    /** The window lengths in sample intervals. At the default interval, they are one minute, five minutes and one hour. */
    private static final long[] WINDOWS = {12, 60, MAX_SAMPLES - 1};

    /**
     * A window is skipped unless samples span this fraction of each half, so that a gap in sampling does not distort the rate.
     * The value tolerates a late sample at both ends of the shortest half.
     */
    private static final double COVERED = 0.6;

    /** The fraction of the growth rate that must persist in the last quarter. */
    private static final double SUSTAINED = 0.25;

    /** How many releases of WAL a window must span. After a rise in load, retained WAL takes several to settle. */
    private static final int MIN_RELEASES = 8;

    private static final double MILLIS = 1000;

    private Growth() {}

    /**
     * The growth rate of WAL that is sampled every {@code intervalMillis}, and released every {@code releaseInterval}. Windows
     * that span too few releases are skipped, because they would mistake the rise between two releases for a trend. Never
     * negative; empty while there are too few samples.
     */
    public static OptionalDouble bytesPerSecond(TimeSeries retained, long intervalMillis, Duration releaseInterval) {
        return LongStream.of(WINDOWS)
                .filter(samples -> Duration.ofMillis(samples * intervalMillis)
                                .compareTo(releaseInterval.multipliedBy(MIN_RELEASES))
                        >= 0)
                .mapToObj(samples -> within(retained, samples * intervalMillis))
                .flatMapToDouble(OptionalDouble::stream)
                .max();
    }

    private static OptionalDouble within(TimeSeries retained, long window) {
        if (retained.latest().isEmpty()) {
            return OptionalDouble.empty();
        }
        long now = retained.latest().get().millis();
        long half = window / 2;
        Span newer = Span.of(retained, now - half, now);
        Span older = Span.of(retained, now - window, now - half);
        if (newer.span < half * COVERED || older.span < half * COVERED) {
            return OptionalDouble.empty();
        }
        double grown = (double) (newer.lowest - older.lowest);
        double growth = Math.max(0, grown * MILLIS / (newer.first - older.first));
        Span last = Span.of(retained, now - half / 2, now);
        double recentGrowth = (double) (retained.latest().get().value() - last.lowest);
        return OptionalDouble.of(recentGrowth * MILLIS < growth * last.span * SUSTAINED ? 0 : growth);
    }

    private record Span(long first, long span, long lowest) {

        static Span of(TimeSeries retained, long from, long to) {
            long first = Long.MAX_VALUE;
            long last = Long.MIN_VALUE;
            long lowest = Long.MAX_VALUE;
            for (var points = retained.newestFirst(); points.hasNext(); ) {
                TimeSeries.Point point = points.next();
                if (point.millis() < from) {
                    break;
                }
                if (point.millis() <= to) {
                    first = Math.min(first, point.millis());
                    last = Math.max(last, point.millis());
                    lowest = Math.min(lowest, point.value());
                }
            }
            return new Span(first, last == Long.MIN_VALUE ? 0 : last - first, lowest);
        }
    }
}
