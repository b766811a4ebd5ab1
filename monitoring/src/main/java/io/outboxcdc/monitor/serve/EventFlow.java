package io.outboxcdc.monitor.serve;

import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.TimeLag;
import io.outboxcdc.health.state.TimeSeries;
import io.outboxcdc.health.state.TimeSeries.Point;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Estimates the write rate and the undelivered events of one slot, from its outboxes' count of inserts. Not thread-safe. */
final class EventFlow {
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
