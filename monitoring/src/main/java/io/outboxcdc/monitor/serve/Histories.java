package io.outboxcdc.monitor.serve;

import io.outboxcdc.health.state.TimeSeries.Point;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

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
}
