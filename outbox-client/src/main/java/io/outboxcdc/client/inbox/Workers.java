package io.outboxcdc.client.inbox;

import org.jspecify.annotations.Nullable;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Threads that handle stored messages. They run when woken, and poll every half second for retries that became due. */
final class Workers implements AutoCloseable {

    private static final long POLL_MILLIS = 500;

    private final String consumer;
    private final InboxProcessor processor;
    private final Counters counters;
    private final Semaphore wakeUps = new Semaphore(0);
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopping;
    private volatile @Nullable Error fatalError;

    private Workers(String consumer, InboxProcessor processor, Counters counters) {
        this.consumer = consumer;
        this.processor = processor;
        this.counters = counters;
    }

    static Workers start(int number, String consumer, InboxProcessor processor, Counters counters) {
        Workers workers = new Workers(consumer, processor, counters);
        for (int i = 0; i < number; i++) {
            Thread thread = new Thread(workers::work, "inbox-" + consumer + "-worker-" + i);
            workers.threads.add(thread);
            thread.start();
        }
        return workers;
    }

    void wake() {
        if (wakeUps.availablePermits() < threads.size()) {
            wakeUps.release(threads.size());
        }
    }

    private void work() {
        ReconnectTimer backoff = new ReconnectTimer();
        try {
            while (!stopping) {
                long pause = POLL_MILLIS;
                try {
                    while (!stopping && processor.round()) {
                        backoff.reset();
                    }
                } catch (ShutdownException e) {
                    return;
                } catch (SQLException | RuntimeException e) {
                    counters.databaseTroubles.increment();
                    pause = backoff.begin();
                    Failures.logOutage(consumer, pause, e);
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
        stopping = true;
        wakeUps.release(threads.size());
        boolean interrupted = false;
        for (Thread thread : threads) {
            while (thread.isAlive()) {
                try {
                    thread.join();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
