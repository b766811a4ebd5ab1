package io.outboxcdc.health.state;

import io.outboxcdc.health.state.TimeSeries.Point;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Estimates how fast a WAL position or a backlog will grow, in bytes per second. */
public final class WalRate {

    /** The shortest history, in sample intervals: a minute by default. */
    private static final int WINDOW = 12;

    /** By how much a surge must exceed everything earlier in the stall. A job that recurs is already part of the average. */
    static final double NEW = 1.5;

    private WalRate() {}

    /** The rate to expect after a stall of {@code stalledSeconds}: the stall's average, or the rate of a new surge. */
    public static double expected(TimeSeries series, double stalledSeconds) {
        return expected(series, stalledSeconds, Double.POSITIVE_INFINITY);
    }

    /** A running job that is not new counts too, if this run will use up the {@code headroom} in bytes. */
    static double expected(TimeSeries series, double stalledSeconds, double headroom) {
        List<Point> points = newest(series, stalledSeconds);
        double average = between(points, 0, points.size() - 1);
        double rate = average;
        // Windows of every scale, so that a lasting rise counts for as long as it lasts.
        // A surge must fill two in a row, and must not have ended.
        for (int window = 1; 2 * window < points.size() - 1; window += Math.max(1, window / 4)) {
            double latest = between(points, 0, window);
            double newerHalf = between(points, 0, (window + 1) / 2);
            double surge = Math.min(Math.min(latest, newerHalf), between(points, window, 2 * window));
            double seconds = seconds(points, 0, window);
            List<Point> earlier = points.subList(2 * window, points.size());
            if (latest > rate && surge * seconds > NEW * mostWithin(seconds, earlier, average)) {
                rate = latest;
            }
        }
        return Math.max(rate, ofLastRun(points, average, headroom));
    }

    /** The rate of a job that is running, if it will use up the headroom by writing as much as it did before; otherwise zero. */
    private static double ofLastRun(List<Point> points, double average, double headroom) {
        int run = 0;
        while (between(points, run, run + 1) > NEW * average) {
            run++;
        }
        if (run < 2 || Double.isInfinite(headroom)) {
            return 0;
        }
        double rate = between(points, 0, run);
        double needed = rate * seconds(points, 0, run) + headroom;
        return mostWithin(NEW * needed / rate, points.subList(run, points.size()), 0) >= needed ? rate : 0;
    }

    /** For WAL that will be released without help: the last minute's rate, but only while the writes continue. */
    static double current(TimeSeries heads) {
        return Math.min(expected(heads, 0), between(newest(heads, 0), 0, 2));
    }

    /**
     * The most bytes in any period of this length. Where the samples do not fit the period, as after a
     * restart or in old history, the difference counts at the average rate.
     */
    private static double mostWithin(double seconds, List<Point> points, double average) {
        double most = 0;
        int older = 0;
        for (int newer = 0; older < points.size() - 1; newer++) {
            older = Math.max(older, newer + 1);
            while (older < points.size() - 1 && seconds(points, newer, older) < seconds) {
                older++;
            }
            long bytes = points.get(newer).value() - points.get(older).value();
            most = Math.max(most, bytes - average * (seconds(points, newer, older) - seconds));
        }
        return most;
    }

    /** The points of these last seconds, the newest first. */
    private static List<Point> newest(TimeSeries series, double seconds) {
        List<Point> points = new ArrayList<>();
        for (Iterator<Point> all = series.newestFirst(); all.hasNext(); ) {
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
        return Math.max(0, points.get(newer).value() - points.get(older).value()) / seconds(points, newer, older);
    }

    private static double seconds(List<Point> points, int newer, int older) {
        return (points.get(newer).millis() - points.get(older).millis()) / 1000.0;
    }
}
