package io.outboxcdc.monitor.act;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.SlotFacts;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Finds the walsenders of outboxes that PostgreSQL has told to exit, and that block on a full socket. Not thread-safe. */
final class BlockedSenders {

    /** An attempt that lacks the privilege is retried at least this often. */
    private static final Duration RETRY = Duration.ofMinutes(1);

    /** A stalled task closes its connection by itself, for which a checkpoint can wait 45 s. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Map<String, Instant> dueAt = new HashMap<>();
    private final Duration patience;

    /** A configured delay of the alert also applies to the action. */
    BlockedSenders(Map<String, Duration> holds) {
        this.patience = holds.getOrDefault(AlertRule.CHECKPOINT_BLOCKED.alertName(), PATIENCE);
    }

    /** The process to end now. */
    Optional<Integer> due(Instant now, Observation sample) {
        String key = sample.expected().key();
        boolean blocked = sample.expected().servesOutbox()
                && sample.slot().filter(SlotFacts::isExitBlocked).isPresent()
                && sample.server().value().orElseThrow().wal().cleanup().checkpointBlocked();
        if (!blocked) {
            dueAt.remove(key);
            return Optional.empty();
        }
        if (!now.isAfter(dueAt.computeIfAbsent(key, first -> now.plus(patience)))) {
            return Optional.empty();
        }
        dueAt.put(key, now.plus(patience.compareTo(RETRY) < 0 ? patience : RETRY));
        return sample.walsender().map(SlotFacts.Walsender::pid);
    }
}
