package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.recovery.WalPressure.Decision;
import io.outboxcdc.operations.recovery.WalPressure.Step;
import io.outboxcdc.operations.slot.EmergencyDrop;
import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Drops an outbox's slot before its WAL fills the disk, if a recovery can replay all that it holds. It needs only PostgreSQL, and keeps
 * nothing that a restart could not read again. Not thread-safe.
 */
public final class DiskGuard implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String DUPLICATE_OBJECT = "42710";
    private static final Duration LOCK_WAIT = Duration.ofSeconds(30);
    private static final Duration REVIEW_IF_READY = Duration.ofMinutes(10);
    private static final Duration REVIEW_OTHERWISE = Duration.ofSeconds(15);

    /** Looking up the slot's rows may take a tenth of the time, until the drop is due. */
    private static final int LOOKUP_PAUSE_FACTOR = 10;

    private static final String POSITION = """
            SELECT confirmed_flush_lsn::text FROM pg_replication_slots
            WHERE slot_name = ? AND database = current_database() AND wal_status <> 'lost' AND NOT pg_is_in_recovery()
                AND pg_current_wal_lsn() - restart_lsn >= ?""";

    public enum State {
        /** Nothing is known that would prevent a drop. */
        READY,
        /** The slot could not be dropped if that became necessary. */
        UNABLE,
        /** The slot endangers the disk, and stays. */
        KEPT,
        /** The slot was dropped, and its recovery has not finished. */
        DROPPED
    }

    /** The reason completes "because", and is empty unless the state is {@code UNABLE} or {@code KEPT}. */
    public record Status(State state, String reason) {
        public static final Status READY = new Status(State.READY, "");
    }

    private final DatabaseAddress address;
    private final String slot;
    private Optional<Map<String, String>> seen = Optional.empty();
    private Status reviewed = Status.READY;
    private long nextReview = System.nanoTime();
    private @Nullable SlotCopy copy;
    private Optional<String> loss = Optional.empty();
    private long nextLookup = System.nanoTime();

    /** The login needs REPLICATION, and the privileges of the outbox's owner. */
    public DiskGuard(DatabaseAddress address, String slot) {
        this.address = address;
        this.slot = slot;
    }

    /** Takes the configuration that Kafka Connect has just reported. The next check stores it. */
    public void remember(String connector, Pipeline pipeline) throws SQLException {
        Optional<Map<String, String>> settings = Optional.of(RememberedConnector.settings(connector, pipeline));
        if (!settings.equals(seen)) {
            seen = settings;
            nextReview = System.nanoTime();
            close();
        }
    }

    public Status check(WalPressure pressure) throws SQLException, InterruptedException {
        if (!pressure.isHigh()) {
            close();
            if (System.nanoTime() - nextReview < 0) {
                return reviewed;
            }
        }
        try (Connection connection = RecoverySession.open(address, TIMEOUT)) {
            review(connection);
            return act(connection, pressure);
        } catch (SQLException | RuntimeException e) {
            close();
            if (e instanceof SQLException refusal && DUPLICATE_OBJECT.equals(refusal.getSQLState())) {
                // Another instance has the copy, and decides. If that is killed, its copy disappears.
                return reviewed;
            }
            throw e;
        }
    }

    private void review(Connection connection) throws SQLException {
        if (seen.isPresent()) {
            new RememberedConnector(connection, slot).store(seen.get());
        }
        List<String> obstacles = new DropObstacles(connection, slot).find();
        if (!obstacles.isEmpty()) {
            reviewed = new Status(State.UNABLE, String.join("; ", obstacles));
        } else {
            reviewed = emergencyDrop(connection).awaitsRecovery() ? new Status(State.DROPPED, "") : Status.READY;
        }
        nextReview = System.nanoTime() + (reviewed.equals(Status.READY) ? REVIEW_IF_READY : REVIEW_OTHERWISE).toNanos();
    }

    private EmergencyDrop emergencyDrop(Connection connection) throws SQLException {
        OutboxTables tables = OutboxTables.of(new RememberedConnector(connection, slot).read());
        return new EmergencyDrop(connection, slot, tables.routed(connection));
    }

    private Status act(Connection connection, WalPressure pressure) throws SQLException, InterruptedException {
        Decision decision = pressure.decide(Duration.ofSeconds(
                Sql.number(connection, "SELECT setting::bigint FROM pg_settings WHERE name = 'checkpoint_timeout'")));
        // The sample may be older than a recovery, whose new slot retains nothing.
        Optional<String> position =
                Sql.first(connection, POSITION, row -> row.getString(1), slot, pressure.retainedBytes());
        if (decision.step() == Step.NONE || position.isEmpty()) {
            close();
            return reviewed;
        }
        if (reviewed.state() == State.UNABLE || decision.step() == Step.KEEP) {
            close();
            return kept(reviewed.state() == State.UNABLE ? reviewed.reason() : decision.reason());
        }
        Pipeline pipeline = new RememberedConnector(connection, slot).read().orElseThrow();
        boolean due = decision.step() == Step.DROP;
        read(pipeline, due);
        if (loss.isPresent()) {
            return kept(loss.get());
        }
        return due ? drop(connection, pipeline, position.get()) : reviewed;
    }

    private void read(Pipeline pipeline, boolean due) throws SQLException {
        if (copy == null) {
            copy = SlotCopy.of(address, slot, pipeline);
        }
        copy.readToEnd();
        long begin = System.nanoTime();
        if ((due && loss.isEmpty()) || begin - nextLookup >= 0) {
            loss = copy.loss();
            nextLookup = begin + LOOKUP_PAUSE_FACTOR * (System.nanoTime() - begin);
        }
    }

    private Status drop(Connection connection, Pipeline pipeline, String position)
            throws SQLException, InterruptedException {
        if (!AdvisoryLock.slotRecovery(slot).tryAcquire(connection, LOCK_WAIT)) {
            return kept("a recovery is working on it");
        }
        // The first reading and the wait for the lock can have taken long.
        review(connection);
        read(pipeline, true);
        if (reviewed.state() == State.UNABLE || loss.isPresent()) {
            return kept(loss.orElse(reviewed.reason()));
        }
        if (!emergencyDrop(connection).perform(position)) {
            return kept("a client is reading it, or does not release it");
        }
        close();
        review(connection);
        return reviewed;
    }

    private static Status kept(String reason) {
        return new Status(State.KEPT, reason);
    }

    /** Discards the copy of the slot. A later check makes another. */
    @Override
    public void close() throws SQLException {
        SlotCopy open = copy;
        copy = null;
        loss = Optional.empty();
        nextLookup = System.nanoTime();
        if (open != null) {
            open.close();
        }
    }
}
