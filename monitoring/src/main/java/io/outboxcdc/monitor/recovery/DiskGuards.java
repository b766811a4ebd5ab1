package io.outboxcdc.monitor.recovery;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * Guards the disk against each outbox slot whose database has a recovery login. The checks have threads of their own, because a
 * recovery's thread waits for Kafka just when they matter. Only the sampling thread calls {@link #after}.
 */
public final class DiskGuards implements AutoCloseable {

    private final Map<String, DatabaseAddress> logins;
    private final Map<String, GuardedSlot> slots = new ConcurrentSkipListMap<>();
    private final Set<String> withLogin;

    public DiskGuards(Configuration configuration) {
        this.logins = configuration.actions().drop() ? configuration.recoveries() : Map.of();
        this.withLogin = configuration.recoveries().keySet();
    }

    /** Starts a check of each slot whose last check has ended. */
    public void after(HealthSample sample) {
        slots.values()
                .removeIf(known -> sample.slot(
                                known.slot().database(), known.slot().slot())
                        .isEmpty());
        for (SlotStatus status : sample.slots()) {
            ExpectedSlot slot = status.expected();
            DatabaseAddress login = logins.get(slot.database());
            if (login != null && slot.servesOutbox()) {
                slots.computeIfAbsent(slot.key(), key -> new GuardedSlot(login, slot))
                        .start(sample, status);
            }
        }
    }

    /** The databases that need no WAL limit for their outboxes, as far as is known. */
    public Set<String> protectedDatabases() {
        return logins.keySet().stream()
                .filter(database -> slots.values().stream()
                        .filter(each -> each.slot().database().equals(database))
                        .allMatch(GuardedSlot::protectsDisk))
                .collect(Collectors.toSet());
    }

    /** Why the slot would not be dropped to save the disk; empty text if no obstacle is known. */
    public String whyUnguarded(ExpectedSlot slot) {
        if (!logins.containsKey(slot.database())) {
            return withLogin.contains(slot.database())
                    ? "action.drop is off"
                    : "it has no recovery login (database." + slot.database() + ".recovery.user)";
        }
        GuardedSlot guarded = slots.get(slot.key());
        return guarded == null ? "" : guarded.obstacle();
    }

    /** Sentences for the status page. */
    public List<String> notices() {
        return slots.values().stream().flatMap(slot -> slot.notice().stream()).toList();
    }

    /** Adds to the alerts about a slot or its database why the slot stays. */
    public AlertEngine.Details explain(AlertEngine.Details details) {
        return new DropDetails(details, List.copyOf(slots.values()));
    }

    /** Does not wait. Each step of a drop can be interrupted. */
    @Override
    public void close() {
        slots.values().forEach(GuardedSlot::close);
    }
}
