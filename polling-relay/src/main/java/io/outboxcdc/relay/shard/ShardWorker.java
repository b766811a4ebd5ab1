package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.config.Configuration;
import io.outboxcdc.relay.database.Lease;
import io.outboxcdc.relay.database.ShardTable;
import io.outboxcdc.relay.database.Sleep;
import io.outboxcdc.relay.serve.RelayMetric;
import io.outboxcdc.sql.internal.Backoff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Publishes the events of one shard until it is stopped or its lease is over. */
final class ShardWorker implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(ShardWorker.class);
    private static final Backoff AFTER_FAILURE = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));

    /** The longest pause in which no writer calls. A shard that is read less often than this can as well sleep. */
    private static final Duration AWAKE = Duration.ofMillis(50);

    private final RelayContext context;
    private final Lease lease;
    private final BlockedAggregates blocked;
    private final Semaphore calls = new Semaphore(0);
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

    /** One failure is routine, for example during a broker restart. */
    boolean isFailing() {
        return failuresWithoutProgress.get() > 1;
    }

    boolean isAlive() {
        return thread.isAlive();
    }

    /** There may be something to publish. */
    void call() {
        if (calls.availablePermits() == 0) {
            calls.release();
        }
    }

    /** Ends it after the batch that it is at; the lease is given back then. */
    void stop() {
        stopped = true;
        call();
    }

    /** Waits for its end, and forces it after a while. */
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
                    LOG.warn("Shard {} failed and will restart: {}", lease.shard(), e.toString());
                    Thread.sleep(AFTER_FAILURE.delayMillis(failures));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            release();
        }
    }

    private void publish(ShardSession session) throws SQLException, InterruptedException {
        Configuration.Pauses pauses = context.configuration().pauses();
        int emptyPolls = 0;
        Backoff idle = new Backoff(pauses.shortestPoll(), pauses.longestPoll());
        int backlog = context.configuration().batches().mostRows() / 2;
        while (!stopped) {
            // Before the read: a call that comes during it is for what it may not have seen.
            calls.drainPermits();
            int found = session.publishNext();
            failuresWithoutProgress.set(0);
            blockedAggregates = session.blockedAggregates();
            if (found > 0) {
                emptyPolls = 0;
                session.sleep().end();
                if (found < backlog) {
                    // Kafka refuses a transaction while it completes the one before, and its client then waits 20 ms.
                    Thread.sleep(pauses.shortestPoll().toMillis());
                }
            } else {
                // Capped against overflow; by then the delay is at its maximum.
                emptyPolls = Math.min(emptyPolls + 1, Long.SIZE);
                pause(session.sleep(), idle.delay(emptyPolls), pauses.shortestPoll());
            }
        }
    }

    private void pause(Sleep sleep, Duration pause, Duration shortest) throws SQLException, InterruptedException {
        if (sleep.isAsleep()) {
            awaitCall(pause, shortest);
        } else if (pause.compareTo(AWAKE) <= 0 || !sleep.begin()) {
            Duration awake = AWAKE.compareTo(shortest) > 0 ? AWAKE : shortest;
            Thread.sleep(Math.min(pause.toMillis(), awake.toMillis()));
        }
    }

    /** Not shorter than {@code least}, else many small transactions of other shards would keep this one reading. */
    private void awaitCall(Duration most, Duration least) throws InterruptedException {
        Thread.sleep(least.toMillis());
        long rest = most.minus(least).toMillis();
        if (!stopped && rest > 0 && calls.tryAcquire(rest, TimeUnit.MILLISECONDS)) {
            calls.drainPermits();
        }
    }

    private void release() {
        // A thread that was interrupted could not connect.
        boolean interrupted = Thread.interrupted();
        try (Connection connection = context.configuration().database().connect()) {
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
