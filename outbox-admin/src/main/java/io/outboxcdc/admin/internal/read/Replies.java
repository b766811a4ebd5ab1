package io.outboxcdc.admin.internal.read;

import java.util.HashMap;
import java.util.Map;

/**
 * How long ago the readers of slots last answered. The server tells of an answer only the time that the reader has put into it, and
 * the reader's clock may be wrong: so it counts for how long that time has been the same. Not thread-safe.
 */
final class Replies {

    private static final double NANOS = 1e9;

    private final Map<String, Reply> last = new HashMap<>();

    private record Reply(String time, long seen) {}

    /**
     * Seconds since the reader's last answer was first seen.
     *
     * @param time in the answer
     * @param now of {@link System#nanoTime}
     */
    double age(String slot, String time, long now) {
        Reply reply =
                last.merge(slot, new Reply(time, now), (known, found) -> known.time.equals(found.time) ? known : found);
        return (now - reply.seen) / NANOS;
    }
}
