package io.outboxcdc.monitor.act;

import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.PendingReplay;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Pending replays that are not recorded in their databases yet. They are kept after the evidence is gone. Not thread-safe. */
final class PendingReplayQueue {

    /**
     * How often a failed write is retried without a delay. A lock is released soon, but retrying a missing privilege in every
     * sample would fill the log.
     */
    private static final int IMMEDIATE_ATTEMPTS = 10;

    private static final Duration PAUSE = Duration.ofSeconds(30);

    private record Tries(int count, Instant last) {

        boolean allowAnother(Instant now) {
            return count < IMMEDIATE_ATTEMPTS
                    || Duration.between(last, now).abs().compareTo(PAUSE) >= 0;
        }
    }

    private final Map<String, PendingReplay> unwritten = new HashMap<>();
    private final Map<String, Tries> tried = new HashMap<>();

    /**
     * The pending replay to record for this slot now, if any. Later samples return it again, with a backoff, until
     * {@link #written} is called.
     */
    Optional<PendingReplay> due(Instant now, Observation sample) {
        if (PendingReplay.isRecorded(sample)) {
            written(sample);
        }
        String slot = sample.expected().key();
        PendingReplay.of(sample).ifPresent(replay -> unwritten.put(slot, replay));
        Tries tries = tried.getOrDefault(slot, new Tries(0, now));
        Optional<PendingReplay> due = Optional.ofNullable(unwritten.get(slot))
                .filter(replay -> sample.server().value().isPresent() && tries.allowAnother(now));
        due.ifPresent(replay -> tried.put(slot, new Tries(tries.count() + 1, now)));
        return due;
    }

    void written(Observation sample) {
        unwritten.remove(sample.expected().key());
        tried.remove(sample.expected().key());
    }
}
