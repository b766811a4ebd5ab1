package io.outboxcdc.health.state;

import io.outboxcdc.health.state.TimeSeries.Point;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/** Estimates how fast a WAL position or a backlog will grow, in bytes per second. */
public final class WalRate {

    /** The shortest history, in sample intervals: a minute by default. */
    private static final int WINDOW = 12;

    /** By how much a surge must exceed everything earlier in the stall. A job that recurs is already part of the average. */
    static final double NEW = 1.5;

    /** A longer one shows in the comparison with the earlier day. */
    private static final double LONGEST_SURGE_SECONDS = 3600;

    private WalRate() {}

    /** The rate to expect after a stall of {@code stalledSeconds}: the stall's average, or the rate of a new surge. */
    public static double expected(TimeSeries series, double stalledSeconds) {
        return expected(series, stalledSeconds, Double.POSITIVE_INFINITY);
    }

    /**
     * The average rate until the server has written {@code headroom} bytes. With a day of history it follows the earlier days. A running
     * job that is not new counts too, if this run will use up the headroom.
     */
    static double expected(TimeSeries series, double stalledSeconds, double headroom) {
        Optional<LoadHistory> history =
                headroom > 0 && Double.isFinite(headroom) ? LoadHistory.of(series) : Optional.empty();
        List<Point> points = newest(series, history.isPresent() ? Double.POSITIVE_INFINITY : stalledSeconds);
        double average = between(points, 0, points.size() - 1);
        double usual = history.map(days -> days.growth(headroom, 0, 0)).orElse(average);
        double longest = history.isPresent() ? LONGEST_SURGE_SECONDS : Double.POSITIVE_INFINITY;
        return Math.max(withSurge(usual, points, average, longest), ofLastRun(points, average, headroom));
    }

    /**
     * The growth of a backlog whose client reads {@code speed} bytes per second, if the server has had this load before. The backlog
     * that a job leaves is no growth if the client works it off before the next run.
     */
    static OptionalDouble ofKnownLoad(TimeSeries heads, double speed, double backlog, double headroom) {
        if (headroom <= 0 || Double.isInfinite(headroom)) {
            return OptionalDouble.empty();
        }
        List<Point> points = newest(heads, Double.POSITIVE_INFINITY);
        Optional<LoadHistory> history = LoadHistory.of(heads);
        if (history.isEmpty()) {
            return staysWithin(headroom, speed, points) ? OptionalDouble.of(0) : OptionalDouble.empty();
        }
        double usual = history.get().growth(headroom, speed, backlog);
        double average = between(points, 0, points.size() - 1);
        return OptionalDouble.of(Math.max(usual, withSurge(0, points, average, LONGEST_SURGE_SECONDS) - speed));
    }

    /** Replays the samples against a client of this speed. True if it has worked off a backlog like today's, and has room for one. */
    private static boolean staysWithin(double headroom, double speed, List<Point> points) {
        double running = 0;
        double peak = 0;
        double earlierPeak = 0;
        for (int newer = points.size() - 2; newer >= 0; newer--) {
            double added = (between(points, newer, newer + 1) - speed) * seconds(points, newer, newer + 1);
            running = Math.max(0, running + added);
            peak = Math.max(peak, running);
            earlierPeak = running == 0 ? peak : earlierPeak;
        }
        return running <= NEW * earlierPeak && NEW * earlierPeak - running < headroom;
    }

    /** Tries windows of every scale, so that a lasting rise counts for as long as it lasts. */
    private static double withSurge(double usual, List<Point> points, double average, double longestSeconds) {
        double rate = usual;
        for (int window = 1;
                2 * window < points.size() - 1 && seconds(points, 0, window) <= longestSeconds;
                window += Math.max(1, window / 4)) {
            // A surge must fill two windows in a row, and must not have ended.
            double latest = between(points, 0, window);
            double newerHalf = between(points, 0, (window + 1) / 2);
            double surge = Math.min(Math.min(latest, newerHalf), between(points, window, 2 * window));
            double seconds = seconds(points, 0, window);
            List<Point> earlier = points.subList(2 * window, points.size());
            if (latest > rate && !anyPeriodWrote(surge * seconds / NEW, seconds, earlier, average)) {
                rate = latest;
            }
        }
        return rate;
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
        return anyPeriodWrote(needed, NEW * needed / rate, points.subList(run, points.size()), 0) ? rate : 0;
    }

    /** For WAL that will be released without help: the last minute's rate, but only while the writes continue. */
    static double current(TimeSeries heads) {
        return Math.min(expected(heads, 0), between(newest(heads, 0), 0, 2));
    }

    /**
     * Whether any period of this length has so many bytes. Where the samples do not fit the period, as after a
     * restart or in old history, the difference counts at the average rate.
     */
    private static boolean anyPeriodWrote(double bytes, double seconds, List<Point> points, double average) {
        int older = 0;
        for (int newer = 0; older < points.size() - 1; newer++) {
            older = Math.max(older, newer + 1);
            while (older < points.size() - 1 && seconds(points, newer, older) < seconds) {
                older++;
            }
            long written = points.get(newer).value() - points.get(older).value();
            if (written - average * (seconds(points, newer, older) - seconds) >= bytes) {
                return true;
            }
        }
        return bytes <= 0;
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

    /**
     * Expects the server to write what it wrote from this minute a week ago, or else yesterday, plus the rate by which the last hours
     * exceeded the same hours then.
     *
     * @param heads the end of the WAL over time, the oldest first
     * @param period in milliseconds
     */
    private record LoadHistory(List<Point> heads, long period) {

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
}
