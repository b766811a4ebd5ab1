package io.outboxcdc.admin.internal.state;

import java.util.OptionalDouble;
import java.util.stream.LongStream;

/**
 * How fast held WAL grows for good.
 *
 * <p>Held WAL is a saw: it grows until the reader's confirmation frees a piece at once. What counts is the lower edge of
 * the saw. So the lowest point of a window's younger half is compared with that of its older half, in a short, a middle
 * and a long window, and the fastest of the three is taken: the short one sees at once that growth has begun, the long
 * one sees slow growth. A window in whose last quarter hardly anything was added does not count: a bulk load that is over
 * fills no disk.
 */
public final class Growth {

    /** The samples of the longest window, its first and its last among them. */
    static final int MOST_SAMPLES = 721;

    /** The windows in samples: a minute, five and an hour at one sample in five seconds. */
    private static final long[] WINDOWS = {12, 60, MOST_SAMPLES - 1};

    /** A half that is not at least this full is not judged. The shortest has four of its six intervals at any time. */
    private static final double COVERED = 0.6;

    /** The part of a window's growth that must go on in its last quarter. */
    private static final double GOES_ON = 0.25;

    private static final double MILLIS = 1000;

    private Growth() {}

    /** Bytes a second, 0 or more; empty while there are too few samples. */
    public static OptionalDouble bytesPerSecond(TimeSeries held, long intervalMillis) {
        return LongStream.of(WINDOWS)
                .mapToObj(samples -> within(held, samples * intervalMillis))
                .flatMapToDouble(OptionalDouble::stream)
                .max();
    }

    private static OptionalDouble within(TimeSeries held, long window) {
        if (held.latest().isEmpty()) {
            return OptionalDouble.empty();
        }
        long now = held.latest().get().millis();
        long half = window / 2;
        Part younger = Part.of(held, now - half, now);
        Part older = Part.of(held, now - window, now - half);
        if (younger.span < half * COVERED || older.span < half * COVERED) {
            return OptionalDouble.empty();
        }
        double grown = (double) (younger.lowest - older.lowest);
        double growth = Math.max(0, grown * MILLIS / (younger.first - older.first));
        Part last = Part.of(held, now - half / 2, now);
        double lately = (double) (held.latest().get().value() - last.lowest);
        return OptionalDouble.of(lately * MILLIS < growth * last.span * GOES_ON ? 0 : growth);
    }

    private record Part(long first, long span, long lowest) {

        static Part of(TimeSeries held, long from, long to) {
            long first = Long.MAX_VALUE;
            long last = Long.MIN_VALUE;
            long lowest = Long.MAX_VALUE;
            for (var points = held.newestFirst(); points.hasNext(); ) {
                TimeSeries.Point point = points.next();
                if (point.millis() < from) {
                    break;
                }
                if (point.millis() <= to) {
                    first = Math.min(first, point.millis());
                    last = Math.max(last, point.millis());
                    lowest = Math.min(lowest, point.value());
                }
            }
            return new Part(first, last == Long.MIN_VALUE ? 0 : last - first, lowest);
        }
    }
}
