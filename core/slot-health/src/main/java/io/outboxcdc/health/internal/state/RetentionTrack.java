package io.outboxcdc.health.internal.state;

import io.outboxcdc.admin.internal.state.Cadence;
import io.outboxcdc.health.internal.state.ServerFacts.Holder;
import io.outboxcdc.health.internal.state.TimeSeries.Point;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/** Measures the age and the trend of one holder's WAL for {@link Retention}. Not thread-safe. */
public final class RetentionTrack {

    private record Held(long millis, long position, long bytes) {}

    /** The samples of up to twice the usual age, kept only while the WAL is older than usual. */
    private final Deque<Held> overdue = new ArrayDeque<>();

    /** Adds a sample. {@code heads} is the end of the WAL over time, including this sample. */
    public Retention after(Instant now, Holder holder, Cadence cadence, ServerFacts server, TimeSeries heads) {
        long segment = server.settings().walSegmentBytes();
        long head = server.head().position();
        long position = (holder.kind() == Holder.Kind.ARCHIVER ? head - head % segment : head) - holder.retainedBytes();
        Held held = new Held(now.toEpochMilli(), position, holder.retainedBytes());
        // On an idle server, the last few bytes of a healthy slot can be days old. Only a whole segment counts.
        double age = holder.retainedBytes() < segment
                ? 0
                : Math.max(holder.fileAgeSeconds(), secondsSince(heads, position + segment, held.millis));
        double usual = Retention.usualAge(cadence);
        long window = Math.round(usual * 1000);
        overdue.removeIf(old -> age <= usual || old.millis >= held.millis || old.millis < held.millis - 2 * window);
        overdue.add(held);
        Retention.Trend trend = new Retention.Trend(
                shrinks(held, window), Math.max(0, WalRate.expected(heads, age) - releaseRate(held)));
        return Retention.of(held.bytes, age, trend, cadence, Retention.Limits.of(server, holder.isSlot()));
    }

    /** Compares with the low point of a whole earlier window, because a slow holder also releases WAL in steps. */
    private boolean shrinks(Held held, long window) {
        return held.bytes
                < overdue.stream()
                        .filter(old -> old.millis <= held.millis - window)
                        .mapToLong(Held::bytes)
                        .min()
                        .orElse(0);
    }

    private double releaseRate(Held held) {
        Held first = overdue.getFirst();
        return Math.max(0, held.position - first.position) * 1000.0 / Math.max(1, held.millis - first.millis);
    }

    /** Unlike {@link TimeLag}, this does not interpolate, which could overstate the age after a pause in sampling. */
    private static double secondsSince(TimeSeries heads, long position, long now) {
        long reached = now;
        for (Iterator<Point> points = heads.newestFirst(); points.hasNext(); ) {
            Point point = points.next();
            if (point.value() < position) {
                break;
            }
            reached = point.millis();
        }
        return (now - reached) / 1000.0;
    }
}
