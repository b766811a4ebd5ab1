package io.outboxcdc.router.internal.connector.stream;

import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.SlotAttachment;
import io.outboxcdc.router.internal.connector.continuity.SlotAttachment.Condition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Closes a stream's connection when its reader stalls. A WAL sender whose socket is full cannot exit, and Debezium's keepalives prevent
 * {@code wal_sender_timeout}. A shutdown would wait for it, and so would the checkpointer at {@code max_slot_wal_keep_size}.
 */
final class StallWatch {

    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);
    private static final int SECONDS_BETWEEN_SAMPLES = 30;
    private static final int SECONDS_BETWEEN_SAMPLES_WHILE_BLOCKED = 3;
    private static final String SHUTTING_DOWN = "57P03";

    private final ResumableStream stream;
    private final SlotAttachment slot;
    private final LongSupplier acknowledged;
    private final StallTimer timer = new StallTimer();
    private final ScheduledExecutorService clock;

    /** Has the only access to the fields below. A slow server must not delay the clock. */
    private final ScheduledExecutorService database;

    private final RetainedWal retained = new RetainedWal();
    private @Nullable Session stallNotice;
    private boolean wasReleased;
    private long seconds;

    StallWatch(ResumableStream stream, SlotAttachment slot, LongSupplier acknowledged) {
        this.stream = stream;
        this.slot = slot;
        this.acknowledged = acknowledged;
        clock = Executors.newSingleThreadScheduledExecutor(daemons("outbox-stall-watch-" + slot.name()));
        database = Executors.newSingleThreadScheduledExecutor(daemons("outbox-slot-sampler-" + slot.name()));
    }

    static ThreadFactory daemons(String name) {
        return work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    @SuppressWarnings("FutureReturnValueIgnored") // stop() cancels them
    void start() {
        clock.scheduleWithFixedDelay(this::releaseIfStalled, 0, 1, TimeUnit.SECONDS);
        database.scheduleWithFixedDelay(this::visitServer, 1, 1, TimeUnit.SECONDS);
    }

    synchronized void stop() {
        if (!database.isShutdown()) {
            clock.shutdown();
            database.execute(this::closeNotice);
            database.shutdown();
        }
    }

    private void releaseIfStalled() {
        try {
            long reads = stream.reads();
            if (timer.hasStalled(reads, acknowledged.getAsLong()) && stream.releaseIfBlockedAt(reads)) {
                LOG.info("Disconnected from slot {} until the task can take more changes", slot.name());
            }
        } catch (SQLException | RuntimeException e) {
            LOG.warn(
                    "Cannot disconnect from slot {}, which can block checkpoints. Stop the connector.", slot.name(), e);
        }
    }

    private void visitServer() {
        boolean released = stream.isReleased();
        boolean changed = released != wasReleased;
        wasReleased = released;
        int interval = timer.isBlocked() && !released ? SECONDS_BETWEEN_SAMPLES_WHILE_BLOCKED : SECONDS_BETWEEN_SAMPLES;
        if (++seconds % interval != 0 && !changed) {
            return;
        }
        try {
            if (released) {
                // Replace the notice, because a restart or a timeout may have ended its session.
                Session renewed = slot.announceStall();
                closeNotice();
                stallNotice = renewed;
                return;
            }
            closeNotice();
            sampleSlot();
        } catch (SQLException | RuntimeException e) {
            if (e instanceof SQLException refusal && SHUTTING_DOWN.equals(refusal.getSQLState())) {
                timer.observed(true);
            }
            LOG.debug("Cannot reach the server of slot {}.", slot.name(), e);
        }
    }

    private void sampleSlot() throws SQLException {
        try (Session session = slot.visit()) {
            Condition condition = slot.condition(session);
            // No timeout tells the reader of a dropped connection. One that still runs notices another server itself.
            boolean lost = condition == Condition.INACTIVE || (condition == Condition.GONE && timer.isBlocked());
            if (lost && !stream.isReleased()) {
                LOG.warn("Reconnecting to slot {}, because the server has lost the task's connection", slot.name());
                stream.abandon();
            }
            timer.observed(condition == Condition.OVER_LIMIT);
            if (condition == Condition.ACTIVE || condition == Condition.OVER_LIMIT) {
                retained.free(session, slot.name());
            }
        }
    }

    private void closeNotice() {
        try {
            if (stallNotice != null) {
                stallNotice.close();
            }
        } catch (SQLException e) {
            LOG.debug("Cannot close the session that announced a stall.", e);
        }
        stallNotice = null;
    }
}
