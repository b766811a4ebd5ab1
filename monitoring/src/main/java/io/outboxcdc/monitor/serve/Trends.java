package io.outboxcdc.monitor.serve;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.OutboxFacts;
import io.outboxcdc.health.state.TimeLag;
import io.outboxcdc.health.state.TimeSeries;
import io.outboxcdc.health.state.TimeSeries.Point;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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

    /** Estimates the write rate and the undelivered events of one slot, from its outboxes' count of inserts. Not thread-safe. */
    private static final class EventFlow {
        private static final long RATE_MILLIS = Duration.ofMinutes(1).toMillis();

        private final TimeSeries inserted = new TimeSeries(Duration.ofDays(7).toMillis());

        /** The time up to which events had reached Kafka at the previous sample; 0 if none were flowing. */
        private long flowedUntil;

        /** The same before the latest pause. The slot's position is older, by up to an offset flush. */
        private long deliveredBeforePause;

        record Estimate(double perSecond, long undelivered) {}

        /** Adds a sample. Empty until there are two. */
        Optional<Estimate> after(SlotStatus slot, long insertedRows) {
            long now = slot.observation().now().toEpochMilli();
            // A dropped partition or a reset of the statistics lowers the count.
            if (inserted.latest().filter(last -> last.value() > insertedRows).isPresent()) {
                inserted.clear();
            }
            inserted.add(now, insertedRows);
            long deliveredUntil = deliveredUntil(slot, now);
            List<Point> counts = inserted.points();
            if (counts.size() < 2) {
                return Optional.empty();
            }
            return Optional.of(new Estimate(
                    (insertedRows - countAt(counts, now - RATE_MILLIS)) * 1000 / RATE_MILLIS,
                    Math.round(insertedRows - countAt(counts, deliveredUntil))));
        }

        /** After a failure, only the slot's position counts, because heartbeats can pass an event that Kafka refuses. */
        private long deliveredUntil(SlotStatus slot, long now) {
            TimeLag lag = slot.measures().lag();
            long byLag = now - Math.round(lag.seconds() * 1000);
            if (slot.observation().reported().isHalted()) {
                deliveredBeforePause = Math.max(deliveredBeforePause, flowedUntil);
            }
            flowedUntil = slot.finding().state().flows() && !lag.atLeast() ? byLag : 0;
            return Math.min(now, Math.max(byLag, deliveredBeforePause));
        }

        /** Interpolates between the samples, and assumes their average rate before the first. */
        private static double countAt(List<Point> counts, long millis) {
            int next = counts.size() - 1;
            while (next > 0 && counts.get(next - 1).millis() > millis) {
                next--;
            }
            Point from = counts.get(Math.max(0, next - 1));
            Point to = counts.get(next == 0 ? counts.size() - 1 : next);
            return from.value()
                    + (double) (to.value() - from.value()) * (millis - from.millis()) / (to.millis() - from.millis());
        }
    }
}
