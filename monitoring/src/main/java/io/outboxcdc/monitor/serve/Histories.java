package io.outboxcdc.monitor.serve;

import io.outboxcdc.health.state.TimeSeries.Point;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The time series of the charts, by {@code database/slot/name}. Prometheus has older data. */
public record Histories(Map<String, List<Point>> series) {

    private static final int MOST_POINTS = 720;

    /** Before the first sample. */
    static final Histories NONE = new Histories(Map.of());

    /**
     * A series, downsampled for a chart. It keeps the maximum of each time bucket, because peaks fill the disk. That point gets
     * the bucket's last timestamp, so that series from the same samples stay aligned.
     */
    List<Point> points(String name, ChartRange range) {
        List<Point> points = series.getOrDefault(name, List.of());
        if (points.isEmpty()) {
            return List.of();
        }
        long span = range.length().toMillis() / MOST_POINTS;
        long begin = points.getLast().millis() - range.length().toMillis();
        List<Point> thin = new ArrayList<>();
        for (Point point : points) {
            if (point.millis() <= begin) {
                continue;
            }
            int last = thin.size() - 1;
            if (last >= 0 && thin.get(last).millis() / span == point.millis() / span) {
                thin.set(last, new Point(point.millis(), Math.max(thin.get(last).value(), point.value())));
            } else {
                thin.add(point);
            }
        }
        return List.copyOf(thin);
    }

    /** How far back the page's charts go. */
    public enum ChartRange {
        HOUR("", Duration.ofHours(1)),
        DAY("/24h", Duration.ofDays(1)),
        WEEK("/7d", Duration.ofDays(7));

        private final String suffix;
        private final Duration length;

        ChartRange(String suffix, Duration length) {
            this.suffix = suffix;
            this.length = length;
        }

        /** The range that a path names after the prefix {@code begin}; empty for any other path. */
        static Optional<ChartRange> of(String path, String begin) {
            return Arrays.stream(values())
                    .filter(range -> path.equals(begin + range.suffix))
                    .findFirst();
        }

        Duration length() {
            return length;
        }
    }
}
