package io.outboxcdc.health.state;

import io.outboxcdc.health.state.Growth.BacklogTrend;
import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.health.state.TimeSeries.Point;
import io.outboxcdc.pipeline.connect.offset.Cadence;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.OptionalLong;

/** Measures the age and the trend of one holder's WAL for {@link Retention}. Not thread-safe. */
public final class RetentionTrack {

    /** A server that takes longer to fill a WAL segment counts as idle. */
    private static final double IDLE_SEGMENT_SECONDS = 3600;

    private record Held(long millis, long position, long bytes) {}

    /** The samples of up to twice the usual age, kept only while the WAL is older than usual. */
    private final Deque<Held> overdue = new ArrayDeque<>();

    private final BacklogTrend retained = new BacklogTrend();
    private final ProgressTrack progress = new ProgressTrack();

    /** When the client had last confirmed everything. A checkpoint's few bytes then await its next confirmation. */
    private Instant confirmedAll = Instant.MIN;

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
        if (overdue.isEmpty()) {
            retained.clear();
        }
        overdue.add(held);
        retained.add(held.millis, held.position, held.bytes);
        Retention.Limits limits = Retention.Limits.of(server, holder.isSlot());
        // The growth takes a pass over the history, which most of a server's slots never need.
        double growth = age > usual && limits.isMaterial(held.bytes) ? growth(holder, server, heads, age, usual) : 0;
        Retention.Trend trend = new Retention.Trend(shrinks(held, window), growth);
        Retention retention = Retention.of(held.bytes, age, trend, cadence, limits);
        long unconfirmed = held.bytes - holder.confirmedBytes();
        if (unconfirmed <= 0) {
            confirmedAll = now;
        }
        boolean settled = unconfirmed < segment && confirmedAll.isAfter(now.minusMillis(window));
        // After a load, an idle server retains even confirmed WAL, until its next write logs a restart point.
        if (settled && retention.isCostly() && !limits.isMaterial(held.bytes) && isIdle(server, heads)) {
            retention = new Retention(Retention.Level.OVERDUE, held.bytes, age, 0);
        }
        return retention.with(progress.after(held.millis, position + holder.confirmedBytes(), unconfirmed, age));
    }

    private static boolean isIdle(ServerFacts server, TimeSeries heads) {
        return server.writers().isEmpty()
                && WalRate.expected(heads, 0) * IDLE_SEGMENT_SECONDS
                        < server.settings().walSegmentBytes();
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

    private double growth(Holder holder, ServerFacts server, TimeSeries heads, double age, double usual) {
        double headroom = Retention.Limits.of(server, holder.isSlot()).headroom(holder.retainedBytes());
        boolean advances = overdue.getFirst().position != overdue.getLast().position;
        double rate = advances ? retained.growth(usual, headroom, heads) : WalRate.expected(heads, age, headroom);
        // A connected client may be working off a load that has ended. If it is stalled or slow instead, Growth says
        // so.
        boolean mayCatchUp = holder.kind() == Holder.Kind.LOGICAL_SLOT
                && holder.active()
                && server.writers().stream().noneMatch(writer -> writer.seconds() > usual);
        return mayCatchUp ? Math.min(rate, WalRate.current(heads)) : rate;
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

    /** Follows the position that a holder's client has confirmed. Not thread-safe. */
    private static final class ProgressTrack {

        private static final long WINDOW_MILLIS = 60_000;

        private record Advance(long millis, long unconfirmedBytes) {}

        /** The backlog is compared only right after advances, because it always grows between two confirmations. */
        private final Deque<Advance> advances = new ArrayDeque<>();

        private OptionalLong confirmed = OptionalLong.empty();

        /** Adds a sample. Until an advance has been seen, the client counts as stalled for the age of its WAL. */
        Retention.Progress after(long millis, long position, long unconfirmedBytes, double ageSeconds) {
            if (confirmed.orElse(position) != position) {
                advances.add(new Advance(millis, unconfirmedBytes));
            }
            confirmed = OptionalLong.of(position);
            while (advances.size() > 2 && Math.abs(millis - advances.getFirst().millis) > WINDOW_MILLIS) {
                advances.removeFirst();
            }
            if (advances.isEmpty()) {
                return new Retention.Progress(ageSeconds, false);
            }
            Advance last = advances.getLast();
            return new Retention.Progress(
                    Math.min(ageSeconds, (millis - last.millis) / 1000.0),
                    last.unconfirmedBytes > advances.getFirst().unconfirmedBytes);
        }
    }
}
