package io.outboxcdc.monitor.serve;

import io.outboxcdc.admin.internal.sample.Sampler.History;
import io.outboxcdc.admin.internal.state.TimeSeries.Point;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The stored time series, downsampled for the charts. Prometheus has older data. Immutable. */
public final class Histories {

    private static final int MOST_POINTS = 720;

    /** Before the first sample. */
    static final Histories NONE = new Histories(Map.of(), Map.of());

    private final Map<String, Line> kept;

    private final Map<String, List<Point>> trends;

    private Histories(Map<String, Line> kept, Map<String, List<Point>> trends) {
        this.kept = kept;
        this.trends = trends;
    }

    /** Adds the series of {@link Trends}. */
    public Histories with(Map<String, List<Point>> series) {
        return new Histories(kept, series);
    }

    List<Point> trend(String name, ChartRange range) {
        return thinned(trends.getOrDefault(name, List.of()), range);
    }

    /** A slot's retained and unconfirmed WAL, sampled at the same times. */
    public record Line(List<Point> retained, List<Point> unconfirmed) {}

    /** Wraps the current histories, by slot key. This runs for each sample, so downsampling waits until a chart is requested. */
    public static Histories of(Map<String, History> histories) {
        Map<String, Line> kept = new HashMap<>();
        histories.forEach((key, history) -> kept.put(
                key, new Line(history.retained().points(), history.unconfirmed().points())));
        return new Histories(kept, Map.of());
    }

    /** A slot's chart data for this range; empty if the slot has no history. */
    Optional<Line> line(String key, ChartRange range) {
        return Optional.ofNullable(kept.get(key))
                .map(line -> new Line(thinned(line.retained(), range), thinned(line.unconfirmed(), range)));
    }

    /**
     * Keeps the maximum of each time bucket, because peaks fill the disk. It gets the bucket's last timestamp, so that series
     * from the same samples stay aligned.
     */
    private static List<Point> thinned(List<Point> points, ChartRange range) {
        if (points.isEmpty()) {
            return List.of();
        }
        long span = range.length().toMillis() / MOST_POINTS;
        long begin = points.get(points.size() - 1).millis() - range.length().toMillis();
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
