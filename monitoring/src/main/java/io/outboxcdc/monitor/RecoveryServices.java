package io.outboxcdc.monitor;

import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.sample.Sources;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Remembers the slots that a recovery service has watched, and measures whether one still does. Not thread-safe. */
final class RecoveryServices {

    private final Sources sources;

    /** Whether the service was running at the last reading, by the slot's key. */
    private final Map<String, Boolean> running = new HashMap<>();

    RecoveryServices(Sources sources) {
        this.sources = sources;
    }

    Map<String, Boolean> save() {
        return Map.copyOf(running);
    }

    void restore(Map<String, Boolean> saved) {
        running.putAll(saved);
    }

    /** Whether a recovery holds the slot's lock. It is read now, because a sample can be seconds old. */
    boolean isRecovering(ExpectedSlot slot) {
        return sources.database(slot.database())
                .heldLocks(List.of(AdvisoryLock.slotRecovery(slot.slot())))
                .value()
                .filter(held -> !held.isEmpty())
                .isPresent();
    }

    List<Measurement> measure(HealthSample healthSample) {
        List<Measurement> all = new ArrayList<>();
        for (HealthSample.DatabaseStatus database : healthSample.databases()) {
            List<ExpectedSlot> slots = healthSample.slotsOf(database.name()).stream()
                    .map(SlotStatus::expected)
                    .filter(ExpectedSlot::servesOutbox)
                    .toList();
            // A standby does not show the locks of its primary.
            database.reading()
                    .value()
                    .filter(server -> !server.inRecovery())
                    .ifPresent(server -> read(database.name(), server, slots));
            for (ExpectedSlot slot : slots) {
                Optional.ofNullable(running.get(slot.key()))
                        .ifPresent(up -> all.add(new Measurement(
                                Metric.RECOVERY_SERVICE_UP, List.of(slot.database(), slot.slot()), up ? 1 : 0)));
            }
        }
        return all;
    }

    private void read(String database, ServerFacts server, List<ExpectedSlot> slots) {
        Map<String, AdvisoryLock> locks = new HashMap<>();
        slots.forEach(slot -> locks.put(slot.key(), AdvisoryLock.recoveryService(slot.slot())));
        running.keySet().removeIf(key -> key.startsWith(database + "/") && !locks.containsKey(key));
        for (ExpectedSlot slot : slots) {
            // The sample has looked for the service of each registered slot.
            SlotRegistration registration = server.registered().get(slot.slot());
            if (registration != null) {
                locks.remove(slot.key());
                note(slot.key(), registration.service().isPresent());
            }
        }
        if (locks.isEmpty()) {
            return;
        }
        sources.database(database)
                .heldLocks(List.copyOf(locks.values()))
                .value()
                .ifPresent(held -> locks.forEach((key, lock) -> note(key, held.contains(lock))));
    }

    private void note(String slot, boolean runs) {
        if (runs || running.containsKey(slot)) {
            running.put(slot, runs);
        }
    }
}
