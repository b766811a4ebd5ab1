package io.outboxcdc.monitor.recovery;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.operations.recovery.DiskGuard;
import io.outboxcdc.operations.recovery.DiskGuard.State;
import io.outboxcdc.operations.recovery.DiskGuard.Status;
import io.outboxcdc.operations.recovery.WalPressure;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.service.Job;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.Optional;

/** Runs one slot's {@link DiskGuard}, one check at a time, and words its result. Thread-safe. */
final class GuardedSlot {

    private static final Logger LOG = LoggerFactory.getLogger("slot-monitor.recovery");

    private final ExpectedSlot slot;
    private final DiskGuard guard;
    private volatile @Nullable Job check;
    private volatile Status status = Status.READY;
    private volatile boolean hasWalLimit;

    GuardedSlot(DatabaseAddress login, ExpectedSlot slot) {
        this.slot = slot;
        this.guard = new DiskGuard(login, slot.slot());
    }

    ExpectedSlot slot() {
        return slot;
    }

    void start(HealthSample sample, SlotStatus sampled) {
        ServerFacts server = sampled.observation().server().value().orElse(null);
        Job last = check;
        if (server != null && !server.inRecovery() && (last == null || !last.isRunning())) {
            hasWalLimit = server.settings().maxSlotWalKeepBytes().isPresent();
            check = Job.once(
                    "slot-monitor-disk-guard",
                    () -> check(sampled.observation().connectorFacts(), WalPressures.of(sample, sampled, server)));
        }
    }

    void close() {
        Optional.ofNullable(check).ifPresent(Job::close);
    }

    String obstacle() {
        return status.reason();
    }

    boolean protectsDisk() {
        return status.state() == State.READY || status.state() == State.DROPPED;
    }

    /** What an alert must say. The slot's state reports a drop, since another monitor may have made it. */
    Optional<String> outcome() {
        Status now = status;
        return now.state() == State.KEPT
                ? Optional.of(Words.sentence(
                        "The monitor will not drop slot " + slot.slot() + " to save the disk, because " + now.reason()))
                : Optional.empty();
    }

    /** Under a WAL limit, the server protects the disk instead. */
    Optional<String> notice() {
        Status now = status;
        return now.state() == State.UNABLE && !hasWalLimit
                ? Optional.of(Words.sentence("If the disk fills, the monitor cannot drop slot " + slot.slot()
                        + " to save it, because " + now.reason()))
                : outcome();
    }

    private void check(Optional<ConnectorFacts> connector, WalPressure pressure) throws InterruptedException {
        State ifFailed = pressure.isHigh() ? State.KEPT : State.UNABLE;
        try {
            if (connector.isPresent()) {
                guard.remember(
                        connector.get().name(), Pipeline.of(connector.get().config()));
            }
            report(guard.check(pressure));
        } catch (SQLException e) {
            report(new Status(ifFailed, "its check failed: " + SqlErrors.firstLine(e)));
        } catch (RuntimeException e) {
            report(new Status(ifFailed, "its check failed: " + e));
        }
    }

    private void report(Status found) {
        if (found.state() != State.DROPPED && Thread.currentThread().isInterrupted()) {
            return;
        }
        boolean changed = found.state() != status.state();
        status = found;
        if (found.state() == State.DROPPED) {
            LOG.warn("The monitor has dropped slot {} before its WAL filled the disk.", slot.slot());
        } else if (changed) {
            notice().ifPresent(sentence -> LOG.warn("{}", sentence));
        }
    }
}
