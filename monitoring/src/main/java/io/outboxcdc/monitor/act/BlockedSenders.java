package io.outboxcdc.monitor.act;

import io.outboxcdc.health.internal.state.Observation;
import io.outboxcdc.health.internal.state.SlotFacts;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Finds the walsenders of outboxes that PostgreSQL has told to exit, and that block on a full socket. Not thread-safe. */
final class BlockedSenders {

    /** An attempt that lacks the privilege is retried once a minute, at the default interval. */
    private static final int RETRY_SAMPLES = 12;

    private final Map<String, Integer> blockedSamples = new HashMap<>();

    /** The process to end now. It has the time between two samples to exit by itself. */
    Optional<Integer> due(Observation sample) {
        String key = sample.expected().key();
        boolean blocked = sample.expected().servesOutbox()
                && sample.slot().filter(SlotFacts::isExitBlocked).isPresent()
                && sample.server().value().orElseThrow().wal().cleanup().checkpointBlocked();
        if (!blocked) {
            blockedSamples.remove(key);
            return Optional.empty();
        }
        return blockedSamples.merge(key, 1, Integer::sum) % RETRY_SAMPLES == 2
                ? sample.walsender().map(SlotFacts.Walsender::pid)
                : Optional.empty();
    }
}
