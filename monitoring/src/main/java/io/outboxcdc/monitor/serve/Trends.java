package io.outboxcdc.monitor.serve;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.OutboxFacts;
import io.outboxcdc.health.state.TimeSeries;
import io.outboxcdc.health.state.TimeSeries.Point;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Records lag and write rate for the charts, in thousandths of their unit. Kept in memory only. Not thread-safe. */
public final class Trends {
    private static final long KEPT_MILLIS = Duration.ofDays(7).toMillis();

    private final Map<String, TimeSeries> series = new HashMap<>();
    private final Map<String, EventFlow> flows = new HashMap<>();

    /** Adds a sample, and returns its series together with the {@code stored} ones. */
    public Histories after(HealthSample healthSample, Map<String, List<Point>> stored) {
        long now = healthSample.time().toEpochMilli();
        Map<String, List<Point>> all = new HashMap<>(stored);
        for (SlotStatus slot : healthSample.slots()) {
            String key = slot.expected().key();
            if (slot.observation().slot().isPresent() && !slot.expected().isDiscovered()) {
                add(key + "/lag", now, slot.measures().lag().seconds());
            }
            slot.observation()
                    .outbox()
                    .flatMap(OutboxFacts::inserts)
                    .flatMap(count ->
                            flows.computeIfAbsent(key, _ -> new EventFlow()).after(slot, count.rows()))
                    .ifPresent(estimate -> {
                        add(key + "/rate", now, estimate.perSecond());
                        all.put(key + "/undelivered", List.of(new Point(now, estimate.undelivered())));
                    });
        }
        series.forEach((name, trend) -> all.put(name, trend.points()));
        return new Histories(all);
    }

    private void add(String name, long millis, double value) {
        series.computeIfAbsent(name, _ -> new TimeSeries(KEPT_MILLIS)).add(millis, Math.round(value * 1000));
    }
}
