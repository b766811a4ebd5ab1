package io.outboxcdc.health.read;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The age of each client's last reply. {@code reply_time} is by the client's clock, so only its changes count. Not thread-safe.
 */
final class Replies {

    private static final double NANOS = 1e9;

    private final Map<String, Reply> last = new HashMap<>();

    private record Reply(String time, long seen) {}

    /** Seconds since this reply time was first seen. {@code now} is from {@link System#nanoTime}. */
    double age(String slot, String time, long now) {
        Reply reply =
                last.merge(slot, new Reply(time, now), (known, found) -> known.time.equals(found.time) ? known : found);
        return (now - reply.seen) / NANOS;
    }

    /** Forgets the slots that were dropped. */
    void retain(Set<String> slots) {
        last.keySet().retainAll(slots);
    }
}
