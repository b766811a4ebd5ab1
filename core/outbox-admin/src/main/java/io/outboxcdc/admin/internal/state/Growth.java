package io.outboxcdc.admin.internal.state;

import java.time.Duration;
import java.util.OptionalDouble;
import java.util.stream.LongStream;

/**
 * The sustained growth of retained WAL. Retention is a sawtooth, so the minima of a window's two halves are compared. The
 * fastest of three windows counts, unless growth has stopped in its last quarter, as after a bulk load.
 */
public final class Growth {

    /** The samples in the longest window, including both ends. */
    static final int MAX_SAMPLES = 721;

    /** The windows in samples: a minute, five and an hour at one sample in five seconds. */
    private static final long[] WINDOWS = {12, 60, MAX_SAMPLES - 1};

    /**
     * The fraction of a half window that samples must span. In the shortest window, they always span four of a half's six
     * intervals.
     */
    private static final double COVERED = 0.6;

    /** The fraction of the growth rate that must persist in the last quarter. */
    private static final double SUSTAINED = 0.25;

    /** How many releases of WAL a window must span. After a rise in load, retained WAL takes several to settle. */
    private static final int MIN_RELEASES = 8;

    private static final double MILLIS = 1000;

    private Growth() {}

    /**
     * The growth rate of retained WAL that is sampled every {@code intervalMillis}. Never negative; empty while there are too few
     * samples.
     */
    public static OptionalDouble bytesPerSecond(TimeSeries retained, long intervalMillis) {
        return bytesPerSecond(retained, intervalMillis, Duration.ZERO);
    }

    /**
     * The growth rate of WAL that is released only every {@code releaseInterval}. Windows that span too few releases are skipped,
     * because they would mistake the rise between two releases for a trend.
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
