package io.outboxcdc.admin.internal.state;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * A kept line of (time, value): every sample for an hour, and as many as {@link Growth} looks at, then one point for five
 * minutes. That is the highest value at the time of the last, so that no peak is lost, and positions, which only grow, stay true.
 * Not thread-safe.
 *
 * <p>Clocks are set back now and then. Points that lie ahead then are forgotten: a line that goes back in time answers nothing,
 * and one that waits for the clock to come up again says nothing meanwhile.
 */
public final class TimeSeries {

    /**
     * A value at a time.
     *
     * @param millis since 1970
     */
    public record Point(long millis, long value) {}

    private static final long FINE_MILLIS = 3_600_000;
    private static final long COARSE_STEP_MILLIS = 300_000;

    private final long keptMillis;
    private final Deque<Point> coarse = new ArrayDeque<>();
    private final Deque<Point> fine = new ArrayDeque<>();

    /** An empty line that forgets what is older than {@code keptMillis}. */
    public TimeSeries(long keptMillis) {
        this.keptMillis = keptMillis;
    }

    /** Adds the newest point. */
    public void add(long millis, long value) {
        while (!fine.isEmpty() && fine.getLast().millis >= millis) {
            fine.removeLast();
        }
        while (!coarse.isEmpty() && coarse.getLast().millis >= millis) {
            coarse.removeLast();
        }
        fine.addLast(new Point(millis, value));
        while (fine.size() > Growth.MOST_SAMPLES && fine.getFirst().millis < millis - FINE_MILLIS) {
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

    /** Forgets all. */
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

    /** The newest point. */
    public Optional<Point> latest() {
        return Optional.ofNullable(fine.peekLast());
    }

    /** Points from the newest back. */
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
}
