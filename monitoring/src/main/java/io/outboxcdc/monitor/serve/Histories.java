package io.outboxcdc.monitor.serve;

import io.outboxcdc.admin.internal.sample.Sampler.History;
import io.outboxcdc.admin.internal.state.TimeSeries.Point;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The kept lines, thinned to as much as a chart can show. What is older is in Prometheus. Immutable. */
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

    /** Held and unconfirmed bytes over the same times. */
    public record Line(List<Point> retained, List<Point> unconfirmed) {}

    /** What is kept now, by the slot's key. Each sample has one, so it is thinned only when somebody looks. */
    public static Histories of(Map<String, History> histories) {
        Map<String, Line> kept = new HashMap<>();
        histories.forEach((key, history) -> kept.put(
                key, new Line(history.retained().points(), history.unconfirmed().points())));
        return new Histories(kept, Map.of());
    }

    /** The line of a slot for the page; empty for one that has none. */
    Optional<Line> line(String key, ChartRange range) {
        return Optional.ofNullable(kept.get(key))
                .map(line -> new Line(thinned(line.retained(), range), thinned(line.unconfirmed(), range)));
    }

    /**
     * Of each span of time the highest value, which is what fills a disk, at the time of the span's last point: so lines of the same
     * samples stay lines of the same times.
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
