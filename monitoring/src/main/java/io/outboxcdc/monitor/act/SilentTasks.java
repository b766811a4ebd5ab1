package io.outboxcdc.monitor.act;

import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds dead tasks that Kafka Connect still reports as RUNNING. For the cause, see
 * docs/internals/design-choices.md#the-monitor-takes-only-safe-actions. Not thread-safe.
 */
final class SilentTasks {

    /** Twice the time after which the shipped connector reconnects to an unresponsive database. */
    private static final Duration MAX_SILENCE = Duration.ofMinutes(1);

    private final Map<String, Instant> silentSince = new HashMap<>();

    /** Whether the task seems dead. Call this for every sample, because a sample that explains the inactive slot resets the timer. */
    boolean seemsDead(Instant now, SlotStatus slot, ConnectorFacts connector) {
        String key = slot.expected().key();
        if (slot.finding().state() != SlotState.INACTIVE
                || !connector.reported().isRunning()
                || !couldRead(slot.observation())) {
            silentSince.remove(key);
            return false;
        }
        Instant since = silentSince.merge(key, now, (known, present) -> known.isAfter(present) ? present : known);
        return Duration.between(since, now).compareTo(MAX_SILENCE) >= 0;
    }

    /**
     * Whether the task should be reading the slot. A task that has never streamed may be taking a snapshot, and a standby's copy
     * of a slot is never active.
     */
    private static boolean couldRead(Observation sample) {
        return sample.memory().lastActive().isPresent() && sample.connectReadsKafka() && sample.isExpectedPrimary();
    }
}
