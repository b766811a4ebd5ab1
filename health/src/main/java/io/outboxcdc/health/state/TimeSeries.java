package io.outboxcdc.health.state;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Keeps every sample for an hour, or the last 721 if they span more, and then one point per five minutes. That point has the
 * interval's highest value and its last timestamp, which preserves both peaks and rising WAL positions. If the clock is set back,
 * future points are dropped. Not thread-safe.
 */
public final class TimeSeries {

    /** A value at a time in epoch milliseconds. */
    public record Point(long millis, long value) {}

    private static final long FINE_MILLIS = 3_600_000;
    private static final int FINE_SAMPLES = 721;
    private static final long COARSE_STEP_MILLIS = 300_000;

    private final long keptMillis;
    private final Deque<Point> coarse = new ArrayDeque<>();
    private final Deque<Point> fine = new ArrayDeque<>();

    public TimeSeries(long keptMillis) {
        this.keptMillis = keptMillis;
    }

    public void add(long millis, long value) {
        while (!fine.isEmpty() && fine.getLast().millis >= millis) {
            fine.removeLast();
        }
        while (!coarse.isEmpty() && coarse.getLast().millis >= millis) {
            coarse.removeLast();
        }
        fine.addLast(new Point(millis, value));
        while (fine.size() > FINE_SAMPLES && fine.getFirst().millis < millis - FINE_MILLIS) {
            addCoarse(fine.removeFirst());
        }
        while (!coarse.isEmpty() && coarse.getFirst().millis < millis - keptMillis) {
            coarse.removeFirst();
        }
    }

    private void addCoarse(Point old) {
        Point last = coarse.peekLast();
        if (last == null || last.millis / COARSE_STEP_MILLIS != old.millis / COARSE_STEP_MILLIS) {
            coarse.addLast(old);
        } else {
            coarse.removeLast();
            coarse.addLast(new Point(old.millis, Math.max(last.value, old.value)));
        }
    }

    public void clear() {
        coarse.clear();
        fine.clear();
    }

    /** All points, the oldest first. */
    public List<Point> points() {
        List<Point> all = new ArrayList<>(coarse);
        all.addAll(fine);
        return all;
    }

    public Optional<Point> latest() {
        return Optional.ofNullable(fine.peekLast());
    }

    Iterator<Point> newestFirst() {
        Iterator<Point> first = fine.descendingIterator();
        Iterator<Point> then = coarse.descendingIterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return first.hasNext() || then.hasNext();
            }

            @Override
            public Point next() {
                return first.hasNext() ? first.next() : then.next();
            }
        };
    }

    /** A counter's increase since a time, allowing for resets. */
    public long increaseSince(long millis) {
        long sum = 0;
        long later = latest().map(Point::value).orElse(0L);
        for (Iterator<Point> points = newestFirst(); points.hasNext(); ) {
            Point point = points.next();
            if (point.millis < millis) {
                break;
            }
            sum += later >= point.value ? later - point.value : later;
            later = point.value;
        }
        return sum;
    }
}
