package io.outboxcdc.monitor.act;

import io.outboxcdc.admin.internal.sample.SlotStatus;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Observation;
import io.outboxcdc.admin.internal.state.SlotState;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds tasks that have died while Kafka Connect goes on saying RUNNING; docs/concepts/design-choices.md#the-monitor-takes-only-safe-actions says how that comes about. Not
 * thread-safe.
 */
final class SilentTasks {

    /** Twice as long as the shipped connector waits for a silent database before it connects anew. */
    private static final Duration MAX_SILENCE = Duration.ofMinutes(1);

    private final Map<String, Instant> silentSince = new HashMap<>();

    /** To be asked at every sample, since one in which the task has an excuse begins the time anew. */
    boolean seemsDead(Instant now, SlotStatus slot, ConnectorFacts connector) {
        String key = slot.expected().key();
        if (slot.finding().state() != SlotState.INACTIVE
                || !connector.saysRunning()
                || !couldRead(slot.observation())) {
            silentSince.remove(key);
            return false;
        }
        Instant since = silentSince.merge(key, now, (known, present) -> known.isAfter(present) ? present : known);
        return Duration.between(since, now).compareTo(MAX_SILENCE) >= 0;
    }

    /** One that has never read may be taking a snapshot; and a standby's copy of a slot has no reader. */
    private static boolean couldRead(Observation sample) {
        return sample.memory().lastActive().isPresent() && sample.connectReadsKafka() && sample.isExpectedPrimary();
    }
}
