package io.outboxcdc.router.internal.connector.stream;

import io.outboxcdc.router.internal.connector.DaemonThreads;
import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.SlotAttachment;
import io.outboxcdc.router.internal.connector.continuity.SlotAttachment.Condition;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Disconnects a stream whose reader has stalled, or whose connection the server has lost. The stream reconnects at its next read.
 * Otherwise a shutdown, or a checkpoint at {@code max_slot_wal_keep_size}, would wait for the WAL sender: it cannot exit while its
 * socket is full, and Debezium's keepalives prevent {@code wal_sender_timeout}.
 *
 * <p>The reader is <em>blocked</em> if it has not read for a few seconds, and has <em>stalled</em> once {@link StallTimer} finds that
 * it must not wait longer. The clock thread ticks that timer. The database thread samples the slot, which also frees retained WAL,
 * or announces the stall while the stream is disconnected. Both share the thread-safe timer, stream and slot. Any thread may stop this.
 */
final class StallWatch {

    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);
    private static final int SECONDS_BETWEEN_VISITS = 30;
    private static final int SECONDS_BETWEEN_VISITS_IF_BLOCKED = 3;
    private static final String SHUTTING_DOWN = "57P03";

    /** An open transaction can hold the slot back too. The server must then be allowed to stay idle. */
    private static final int ATTEMPTS_PER_POSITION = 2;

    /** The task may confirm one byte less than the end of the WAL. */
    private static final String LAGGING_RESTART = """
            SELECT restart_lsn - '0/0' FROM pg_replication_slots
            WHERE slot_name = ? AND confirmed_flush_lsn - restart_lsn > pg_size_bytes(current_setting('wal_segment_size'))
                AND CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_flush_lsn() - confirmed_flush_lsn <= 1 END""";

    private final ResumableStream stream;
    private final SlotAttachment slot;
    private final LongSupplier acknowledged;
    private final StallTimer timer = new StallTimer();
    private final ScheduledExecutorService clock;

    /** A second thread, so that a slow server cannot delay the clock. Only it uses the fields below. */
    private final ScheduledExecutorService database;

    private long laggingRestart;
    private int attemptsToFree;
    private boolean wasDisconnected;
    private long seconds;

    /** An idle session whose name tells monitoring that the task has disconnected on purpose, and has not crashed. */
    private @Nullable Session stallNotice;

    StallWatch(ResumableStream stream, SlotAttachment slot, LongSupplier acknowledged) {
        this.stream = stream;
        this.slot = slot;
        this.acknowledged = acknowledged;
        clock = Executors.newSingleThreadScheduledExecutor(new DaemonThreads("outbox-stall-watch-" + slot.name()));
        database = Executors.newSingleThreadScheduledExecutor(new DaemonThreads("outbox-slot-sampler-" + slot.name()));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // stop() cancels them
    void start() {
        clock.scheduleWithFixedDelay(this::disconnectIfStalled, 0, 1, TimeUnit.SECONDS);
        database.scheduleWithFixedDelay(this::visitServerIfDue, 1, 1, TimeUnit.SECONDS);
    }

    synchronized void stop() {
        if (!database.isShutdown()) {
            clock.shutdown();
            database.execute(this::closeNotice);
            database.shutdown();
        }
    }

    private void disconnectIfStalled() {
        try {
            long reads = stream.reads();
            boolean stalled = timer.tick(reads, acknowledged.getAsLong());
            if (stalled && stream.disconnectIfBlockedAt(reads)) {
                LOG.info("Disconnected from slot {} until the task can take more changes", slot.name());
            }
        } catch (SQLException | RuntimeException e) {
            LOG.warn(
                    "Cannot disconnect from slot {}, which can block checkpoints. Stop the connector.", slot.name(), e);
        }
    }

    private void visitServerIfDue() {
        boolean disconnected = stream.isDisconnected();
        boolean changed = disconnected != wasDisconnected;
        wasDisconnected = disconnected;
        int interval = timer.isBlocked() && !disconnected ? SECONDS_BETWEEN_VISITS_IF_BLOCKED : SECONDS_BETWEEN_VISITS;
        if (++seconds % interval != 0 && !changed) {
            return;
        }
        try {
            if (disconnected) {
                // Replace the notice, because a restart or a timeout may have ended its session.
                Session renewed = slot.announceStall();
                closeNotice();
                stallNotice = renewed;
            } else {
                closeNotice();
                sampleSlot();
            }
        } catch (SQLException | RuntimeException e) {
            if (e instanceof SQLException refusal && SHUTTING_DOWN.equals(refusal.getSQLState())) {
                timer.setServerWaits(true);
            }
            LOG.debug("Cannot reach the server of slot {}.", slot.name(), e);
        }
    }

    private void sampleSlot() throws SQLException {
        try (Session session = slot.visit()) {
            Condition condition = slot.condition(session);
            // Reads have no timeout, so the reader misses a silently dropped connection. GONE can mean a restart or a
            // failover, which a reader that is not blocked notices by itself.
            boolean lost = condition == Condition.INACTIVE || (condition == Condition.GONE && timer.isBlocked());
            if (lost && !stream.isDisconnected()) {
                LOG.warn("Reconnecting to slot {}, because the server has lost the task's connection", slot.name());
                stream.disconnect();
            }
            // With few events, the queue never fills, so the reader keeps its slot throughout an outage of Kafka.
            if (slot.isReleaseRequested(session)) {
                LOG.warn("Disconnecting from slot {}, whose WAL is about to fill the disk", slot.name());
                stream.disconnect();
            }
            timer.setServerWaits(condition == Condition.OVER_LIMIT);
            if (condition == Condition.ACTIVE || condition == Condition.OVER_LIMIT) {
                freeRetainedWal(session);
            }
        }
    }

    /**
     * Frees the WAL that a fully confirmed slot retains on an idle server. {@code restart_lsn} moves only to a record of running
     * transactions, and PostgreSQL writes the next one only after some activity. An empty transaction is enough.
     */
    private void freeRetainedWal(Session session) throws SQLException {
        Optional<Long> restart = session.ifAllowed(LAGGING_RESTART, row -> row.getLong(1), slot.name());
        if (restart.isEmpty()) {
            return;
        }
        if (restart.get() != laggingRestart) {
            laggingRestart = restart.get();
            attemptsToFree = 0;
        }
        if (attemptsToFree < ATTEMPTS_PER_POSITION) {
            session.execute("SELECT pg_current_xact_id()");
            attemptsToFree++;
        }
    }

    private void closeNotice() {
        Utils.closeQuietly(stallNotice, "session that announced a stall");
        stallNotice = null;
    }
}
