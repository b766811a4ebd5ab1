package io.outboxcdc.monitor;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.verdict.StoredVerdicts;
import io.outboxcdc.monitor.recovery.DiskGuards;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.slot.MonitorReport;
import io.outboxcdc.pipeline.postgres.slot.Presence;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** What the monitor shows of itself in one database, for {@code doctor}, {@code status} and other monitors. */
record MonitorPresence(DatabaseTarget database, Supplier<HealthSample> samples, DiskGuards guards, Duration hungAfter) {

    private static final Duration RECENT = Duration.ofSeconds(15);

    Presence start() {
        return new Presence(database.address(), MonitorReport.MONITOR, this::reports);
    }

    private Map<String, MonitorReport> reports() {
        HealthSample sample = samples.get();
        Map<String, MonitorReport> reports = new HashMap<>();
        Duration age = Duration.between(sample.time(), Instant.now());
        if (sample.databases().isEmpty()) {
            // The operator may run doctor before the first sample has ended.
            database.slots().stream()
                    .filter(slot -> slot.kind() == ExpectedSlot.Kind.OUTBOX)
                    .forEach(
                            slot -> reports.put(slot.slot(), new MonitorReport(guards.whyUnguarded(slot), null, null)));
        } else if (age.compareTo(hungAfter) < 0) {
            for (SlotStatus slot : sample.slotsOf(database.name())) {
                if (slot.expected().servesOutbox()) {
                    reports.put(
                            slot.expected().slot(),
                            new MonitorReport(
                                    guards.whyUnguarded(slot.expected()),
                                    sample.lastKnown(slot.expected())
                                            .map(MonitorPresence::volume)
                                            .orElse(null),
                                    age.compareTo(RECENT) < 0 ? StoredVerdicts.of(slot) : null));
                }
            }
        }
        return reports;
    }

    private static @Nullable Long volume(ServerFacts server) {
        OptionalLong free = server.wal().diskFree();
        return free.isPresent() ? free.getAsLong() + server.wal().bytes() : null;
    }
}
