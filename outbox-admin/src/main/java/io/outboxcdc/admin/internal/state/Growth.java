package io.outboxcdc.admin.internal.state;

import java.util.OptionalDouble;
import java.util.stream.LongStream;

/**
 * The sustained growth of retained WAL. Retention is a sawtooth, so the minima of a window's two halves are compared. The
 * fastest of three windows counts, unless growth has stopped in its last quarter, as after a bulk load.
 */
public final class Growth {

    /** The samples in the longest window, including both ends. */
    static final int MAX_SAMPLES = 721;

    /** The windows in samples: a minute, five and an hour at one sample in five seconds. */
    private static final long[] WINDOWS = {12, 60, MAX_SAMPLES - 1};

    /** The fraction of a half that samples must span. The shortest always has four of its six intervals. */
    private static final double COVERED = 0.6;

    /** The fraction of the growth rate that must persist in the last quarter. */
    private static final double SUSTAINED = 0.25;

    private static final double MILLIS = 1000;

    private Growth() {}

    /** Never negative; empty while there are too few samples. */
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
        return OptionalDouble.of(lately * MILLIS < growth * last.span * SUSTAINED ? 0 : growth);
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
