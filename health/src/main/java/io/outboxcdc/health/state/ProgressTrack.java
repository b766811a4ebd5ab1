package io.outboxcdc.health.state;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;

/** Follows the position that a holder's client has confirmed. Not thread-safe. */
final class ProgressTrack {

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
