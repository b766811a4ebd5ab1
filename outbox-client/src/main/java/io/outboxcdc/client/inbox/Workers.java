package io.outboxcdc.client.inbox;

import org.jspecify.annotations.Nullable;

import java.sql.SQLException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Threads that handle stored messages. They run when woken, and poll every half second for retries that became due. */
final class Workers implements AutoCloseable {

    private static final long POLL_MILLIS = 500;

    private final String consumer;
    private final InboxProcessor processor;
    private final Counters counters;
    private final BooleanSupplier active;
    private final Semaphore wakeUps = new Semaphore(0);
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopping;
    private volatile @Nullable Error fatalError;

    private Workers(InboxContext context, InboxProcessor processor, BooleanSupplier active) {
        this.active = active;
        this.consumer = context.inbox().consumer();
        this.processor = processor;
        this.counters = context.counters();
    }

    /** The workers take no further message while {@code active} is false. */
    static Workers start(int number, InboxContext context, InboxProcessor processor, BooleanSupplier active) {
        Workers workers = new Workers(context, processor, active);
        for (int i = 0; i < number; i++) {
            Thread thread = Thread.ofPlatform()
                    .daemon()
                    .name("inbox-" + workers.consumer + "-worker-" + i)
                    .unstarted(workers::work);
            workers.threads.add(thread);
            thread.start();
        }
        return workers;
    }

    /** Wakes a worker for each of this many new messages. */
    void wake(int messages) {
        wakeUps.release(Math.max(0, Math.min(messages, threads.size() - wakeUps.availablePermits())));
    }

    private void work() {
        ReconnectTimer backoff = new ReconnectTimer();
        try {
            while (!stopping) {
                long pause = POLL_MILLIS;
                try {
                    while (!stopping && active.getAsBoolean() && processor.round()) {
                        backoff.reset();
                    }
                } catch (ShutdownException e) {
                    return;
                } catch (SQLException | RuntimeException e) {
                    counters.databaseTroubles.increment();
                    pause = backoff.begin();
                    Failures.logDatabaseError(consumer, pause, e);
                }
                await(pause);
            }
        } catch (Error e) {
            fatalError = e;
            throw e;
        }
    }

    /** Ignores interrupts: only a handler can have interrupted these private threads, and that must not stop them. */
    private void await(long pauseMillis) {
        try {
            wakeUps.tryAcquire(pauseMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            return;
        }
    }

    /** Fails the consumer if a worker has died, because stored messages could otherwise wait forever. */
    void requireAlive() {
        Error error = fatalError;
        if (error != null) {
            throw new IllegalStateException("A worker of consumer " + consumer + " terminated with " + error, error);
        }
    }

    /** Stops the workers, and waits for their current batches. */
    @Override
    public void close() {
        close(ChronoUnit.CENTURIES.getDuration());
    }

    /** As {@link #close()}, but interrupts the workers that are still in a handler after {@code patience}, and returns. */
    void close(Duration patience) {
        long deadline = System.nanoTime() + patience.toNanos();
        stopping = true;
        wakeUps.release(threads.size());
        boolean interrupted = false;
        for (Thread thread : threads) {
            while (thread.isAlive() && deadline - System.nanoTime() > 0) {
                try {
                    TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
            thread.interrupt();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
