package io.outboxcdc.monitor.act;

import io.outboxcdc.admin.internal.state.Observation;
import io.outboxcdc.admin.internal.state.PendingReplay;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Which debts have yet to be written into their databases. One that could not be outlasts what showed it. Not thread-safe. */
final class PendingReplayQueue {

    /** A lock is gone soon; a right that is missing would fill the log. */
    private static final int TRIES_WITHOUT_A_PAUSE = 10;

    private static final Duration PAUSE = Duration.ofSeconds(30);

    private record Tries(int count, Instant last) {

        boolean allowAnother(Instant now) {
            return count < TRIES_WITHOUT_A_PAUSE
                    || Duration.between(last, now).abs().compareTo(PAUSE) >= 0;
        }
    }

    private final Map<String, PendingReplay> unwritten = new HashMap<>();
    private final Map<String, Tries> tried = new HashMap<>();

    /** What is to be written after a sample; it is due again and again, until it is {@link #written}. */
    Optional<PendingReplay> due(Instant now, Observation sample) {
        if (PendingReplay.isNoted(sample)) {
            written(sample);
        }
        String slot = sample.expected().key();
        PendingReplay.of(sample).ifPresent(debt -> unwritten.put(slot, debt));
        Tries tries = tried.getOrDefault(slot, new Tries(0, now));
        Optional<PendingReplay> due = Optional.ofNullable(unwritten.get(slot))
                .filter(debt -> sample.server().value().isPresent() && tries.allowAnother(now));
        due.ifPresent(debt -> tried.put(slot, new Tries(tries.count() + 1, now)));
        return due;
    }

    void written(Observation sample) {
        unwritten.remove(sample.expected().key());
        tried.remove(sample.expected().key());
    }
}
