package io.outboxcdc.health.internal.state;

import io.outboxcdc.health.internal.state.TimeSeries.Point;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Measures how fast a WAL position advances, in bytes per second. */
public final class WalRate {

    /** The samples in the longest window, including both ends. */
    static final int MAX_SAMPLES = 721;

    /** The usual window in sample intervals: a minute by default. */
    static final int WINDOW = 12;

    /** The longer windows: five minutes and an hour by default. */
    private static final int[] LONG_WINDOWS = {60, MAX_SAMPLES - 1};

    /** The fraction of a window's rate that its parts must reach. Otherwise the load has ended, or was a single burst. */
    private static final double SUSTAINED = 0.25;

    /** By how much two samples in a row must exceed the average to replace it. */
    private static final double SURGE = 1.25;

    private WalRate() {}

    /**
     * The write rate to expect during a stall that has lasted {@code stalledSeconds}. It errs on the high side: a rise counts after
     * two samples, and a long stall also counts the periodic jobs within it.
     */
    public static double expected(TimeSeries heads, double stalledSeconds) {
        List<Point> points = newest(heads, stalledSeconds);
        double rate = sustained(points, Math.min(WINDOW, points.size() - 1));
        if (Math.min(between(points, 0, 1), between(points, 1, 2)) > rate * SURGE) {
            rate = between(points, 0, 1);
        }
        for (int window : LONG_WINDOWS) {
            if (window < points.size()
                    && between(points, window / 2, window) >= between(points, 0, window) * SUSTAINED) {
                rate = Math.max(rate, sustained(points, window));
            }
        }
        return rate;
    }

    /** The average over these last seconds, or over the usual window if that is longer. */
    static double average(TimeSeries positions, double seconds) {
        List<Point> points = newest(positions, seconds);
        return between(points, 0, points.size() - 1);
    }

    private static double sustained(List<Point> points, int window) {
        double rate = between(points, 0, window);
        double lately = between(points, 0, Math.max(1, window / 4));
        return lately < rate * SUSTAINED ? lately : rate;
    }

    private static List<Point> newest(TimeSeries series, double seconds) {
        List<Point> points = new ArrayList<>();
        for (Iterator<Point> all = series.newestFirst(); all.hasNext() && points.size() < MAX_SAMPLES; ) {
            Point point = all.next();
            if (points.size() > WINDOW && points.get(0).millis() - point.millis() > seconds * 1000) {
                break;
            }
            points.add(point);
        }
        return points;
    }

    /** Zero without two samples. */
    private static double between(List<Point> points, int newer, int older) {
        if (older <= newer || older >= points.size()) {
            return 0;
        }
        Point from = points.get(older);
        Point to = points.get(newer);
        return Math.max(0, (to.value() - from.value()) * 1000.0 / (to.millis() - from.millis()));
    }
}
