package io.outboxcdc.service;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Background work on a virtual thread of its own. A round that throws is logged, and ends neither the job nor another. Thread-safe. */
public final class Job implements AutoCloseable {

    private static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

    @FunctionalInterface
    public interface Work {
        void run() throws Exception;
    }

    /** Work that returns the pause before its next round. */
    @FunctionalInterface
    public interface PacedWork {
        Duration run() throws Exception;
    }

    private final Semaphore woken = new Semaphore(0);
    private final Thread thread;
    private volatile boolean stopped;

    private Job(String name, PacedWork work, Runnable cleanup, boolean repeats) {
        this.thread = Thread.ofVirtual().name(name).unstarted(() -> run(work, cleanup, repeats));
    }

    public static Job once(String name, Work work) {
        return new Job(name, pausing(Duration.ZERO, work), () -> {}, false).start();
    }

    /** Runs the first round at once, and pauses after each. */
    public static Job every(String name, Duration pause, Work work) {
        return every(name, pause, work, () -> {});
    }

    /** {@code cleanup} runs on the job's thread after its last round. */
    public static Job every(String name, Duration pause, Work work, Runnable cleanup) {
        return new Job(name, pausing(pause, work), cleanup, true).start();
    }

    public static Job paced(String name, PacedWork work) {
        return new Job(name, work, () -> {}, true).start();
    }

    /** {@code cleanup} runs on the job's thread after its last round. */
    public static Job paced(String name, PacedWork work, Runnable cleanup) {
        return new Job(name, work, cleanup, true).start();
    }

    /** Ends the current or the next pause. */
    public void wake() {
        woken.release();
    }

    public boolean isRunning() {
        return thread.isAlive();
    }

    /** Lets the current round end, and interrupts it if that takes longer than {@code grace}. */
    public void finish(Duration grace) {
        stopped = true;
        wake();
        try {
            if (!thread.join(grace)) {
                thread.interrupt();
            }
        } catch (InterruptedException e) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
    }

    /** Interrupts the current round, which closes a socket that it waits on. It does not wait. */
    @Override
    public void close() {
        stopped = true;
        wake();
        thread.interrupt();
    }

    private static PacedWork pausing(Duration pause, Work work) {
        return () -> {
            work.run();
            return pause;
        };
    }

    private Job start() {
        thread.start();
        return this;
    }

    /** A flag ends the job, because a library can swallow an interrupt. */
    private void run(PacedWork work, Runnable cleanup, boolean repeats) {
        try {
            do {
                Duration pause = round(work);
                if (repeats && woken.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS)) {
                    woken.drainPermits();
                }
            } while (repeats && !stopped);
        } catch (InterruptedException e) {
            // The job was closed.
        }
        var _ = Thread.interrupted();
        cleanup.run();
    }

    private Duration round(PacedWork work) throws InterruptedException {
        try {
            return work.run();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception | Error e) {
            if (!stopped) {
                System.getLogger(Job.class.getName())
                        .log(System.Logger.Level.ERROR, "Job " + thread.getName() + " failed.", e);
            }
            return AFTER_FAILURE;
        }
    }
}
