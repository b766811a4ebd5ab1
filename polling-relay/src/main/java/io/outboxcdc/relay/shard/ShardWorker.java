package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.config.Configuration;
import io.outboxcdc.relay.database.IdleLock;
import io.outboxcdc.relay.database.Lease;
import io.outboxcdc.relay.database.ShardTable;
import io.outboxcdc.relay.serve.RelayMetric;
import io.outboxcdc.sql.internal.Backoff;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Publishes the events of one shard until it is stopped or loses its lease. */
final class ShardWorker implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(ShardWorker.class);
    private static final Backoff AFTER_FAILURE = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));

    /** The longest poll interval without notifications. Beyond it, the shard sleeps and asks writers to notify it. */
    private static final Duration MAX_AWAKE_PAUSE = Duration.ofMillis(50);

    private final RelayContext context;
    private final Lease lease;
    private final BlockedAggregates blocked;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread;
    private volatile boolean stopped;
    private volatile int blockedAggregates;
    private final AtomicInteger failuresWithoutProgress = new AtomicInteger();

    private ShardWorker(RelayContext context, Lease lease) {
        Configuration.Pauses pauses = context.configuration().pauses();
        this.context = context;
        this.lease = lease;
        this.blocked = new BlockedAggregates(new Backoff(pauses.firstRetry(), pauses.longestRetry()));
        this.thread = new Thread(this, "relay-shard-" + lease.shard());
    }

    static ShardWorker start(RelayContext context, Lease lease) {
        ShardWorker worker = new ShardWorker(context, lease);
        worker.thread.start();
        return worker;
    }

    Lease lease() {
        return lease;
    }

    int blockedAggregates() {
        return blockedAggregates;
    }

    /** Whether the shard keeps failing. One failure is routine, for example during a broker restart. */
    boolean isFailing() {
        return failuresWithoutProgress.get() > 1;
    }

    boolean isAlive() {
        return thread.isAlive();
    }

    /** Wakes the worker, because there may be new events. */
    void wake() {
        if (wakeUps.availablePermits() == 0) {
            wakeUps.release();
        }
    }

    /** Makes the worker stop after its current batch and release its lease. */
    void stop() {
        stopped = true;
        wake();
    }

    /** Waits for the worker to stop, and interrupts it after the timeout. */
    void join(Duration atMost) throws InterruptedException {
        thread.join(atMost.toMillis());
        if (thread.isAlive()) {
            thread.interrupt();
            thread.join(atMost.toMillis());
        }
    }

    @Override
    public void run() {
        int failures = 0;
        try {
            while (!stopped) {
                long begin = System.nanoTime();
                try (ShardSession session =
                        ShardSession.open(context, lease, blocked).orElse(null)) {
                    if (session == null) {
                        LOG.info("Shard {} was taken over by another instance", lease.shard());
                        return;
                    }
                    publish(session);
                } catch (SQLException | RuntimeException | OutOfMemoryError e) {
                    if (stopped) {
                        return;
                    }
                    failuresWithoutProgress.incrementAndGet();
                    boolean lasted =
                            System.nanoTime() - begin > TimeUnit.MILLISECONDS.toNanos(AFTER_FAILURE.maxMillis());
                    failures = lasted ? 1 : failures + 1;
                    context.counts().add(RelayMetric.INTERRUPTIONS, 1);
                    context.topics().forget();
                    LOG.warn("Shard {} failed and will restart: {}{}", lease.shard(), e, fencingHint(e));
                    Thread.sleep(AFTER_FAILURE.delayMillis(failures));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            release();
        }
    }

    private String fencingHint(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ProducerFencedException || cause instanceof InvalidProducerEpochException) {
                return " If this recurs, the relay of another outbox, such as a copy of this database, also has relay.name="
                        + context.configuration().name() + ". Give each outbox its own.";
            }
        }
        return "";
    }

    private void publish(ShardSession session) throws SQLException, InterruptedException {
        Configuration.Pauses pauses = context.configuration().pauses();
        int emptyPolls = 0;
        Backoff idle = new Backoff(pauses.shortestPoll(), pauses.longestPoll());
        int backlog = context.configuration().batches().mostRows() / 2;
        while (!stopped) {
            // Cleared before the read, because a notification during the read can be for a row that the read misses.
            wakeUps.drainPermits();
            int found = session.publishNext();
            failuresWithoutProgress.set(0);
            blockedAggregates = blocked.all().size();
            if (found > 0) {
                emptyPolls = 0;
                session.idleLock().end();
                if (found < backlog) {
                    // Kafka rejects a new transaction while it completes the previous one, and the client then backs
                    // off for 20 ms.
                    Thread.sleep(pauses.shortestPoll().toMillis());
                }
            } else {
                // Capped against overflow; by then the delay is at its maximum.
                emptyPolls = Math.min(emptyPolls + 1, Long.SIZE);
                pause(session.idleLock(), idle.delay(emptyPolls), pauses.shortestPoll());
            }
        }
    }

    private void pause(IdleLock idleLock, Duration pause, Duration shortest) throws SQLException, InterruptedException {
        if (idleLock.isAsleep()) {
            awaitWakeUp(pause, shortest);
        } else if (pause.compareTo(MAX_AWAKE_PAUSE) <= 0 || !idleLock.begin()) {
            Duration awake = MAX_AWAKE_PAUSE.compareTo(shortest) > 0 ? MAX_AWAKE_PAUSE : shortest;
            Thread.sleep(Math.min(pause.toMillis(), awake.toMillis()));
        }
    }

    /** Waits at least {@code min}, because notifications for other shards would otherwise keep this one polling. */
    private void awaitWakeUp(Duration max, Duration min) throws InterruptedException {
        Thread.sleep(min.toMillis());
        long rest = max.minus(min).toMillis();
        if (!stopped && rest > 0 && wakeUps.tryAcquire(rest, TimeUnit.MILLISECONDS)) {
            wakeUps.drainPermits();
        }
    }

    private void release() {
        // Clears the interrupt flag, which would make connecting fail.
        boolean interrupted = Thread.interrupted();
        try (Connection connection = context.connect()) {
            ShardTable.release(connection, context.table(), lease);
        } catch (SQLException e) {
            LOG.warn(
                    "Failed to release shard {}; another instance takes it when the lease expires: {}",
                    lease.shard(),
                    e.toString());
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
