package io.outboxcdc.monitor.serve;

import io.outboxcdc.admin.internal.sample.SlotStatus;
import io.outboxcdc.admin.internal.sample.Snapshot;
import io.outboxcdc.admin.internal.state.InsertCount;
import io.outboxcdc.admin.internal.state.OutboxFacts;
import io.outboxcdc.admin.internal.state.TimeSeries;
import io.outboxcdc.admin.internal.state.TimeSeries.Point;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Records lag and write rate for the charts, in thousandths of their unit. Kept in memory only. Not thread-safe. */
public final class Trends {
    private static final long KEPT_MILLIS = Duration.ofDays(7).toMillis();

    private final Map<String, TimeSeries> series = new HashMap<>();
    private final Map<String, InsertCount> counts = new HashMap<>();

    /** Adds a sample, and returns all series by {@code database/slot/name}. */
    public Map<String, List<Point>> after(Snapshot snapshot) {
        for (SlotStatus slot : snapshot.slots()) {
            String key = slot.expected().key();
            if (slot.observation().slot().isPresent()) {
                add(
                        key + "/lag",
                        snapshot.time().toEpochMilli(),
                        slot.measures().lag().seconds());
            }
            slot.observation()
                    .server()
                    .value()
                    .map(server -> server.outboxes().get(slot.expected().slot()))
                    .flatMap(OutboxFacts::inserts)
                    .ifPresent(count -> Optional.ofNullable(counts.put(key, count))
                            .flatMap(count::perSecondSince)
                            .ifPresent(rate -> add(key + "/rate", count.millis(), rate)));
        }
        return series.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().points()));
    }

    private void add(String name, long millis, double value) {
        series.computeIfAbsent(name, unused -> new TimeSeries(KEPT_MILLIS)).add(millis, Math.round(value * 1000));
    }
}
