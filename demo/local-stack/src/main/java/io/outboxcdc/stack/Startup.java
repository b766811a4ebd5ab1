package io.outboxcdc.stack;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Starts components in parallel, and fails as soon as one of them does. */
final class Startup {

    private static final long TERMINATION_TIMEOUT_SECONDS = 10;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final StartupProgress progress;
    private final List<Runnable> starts = new ArrayList<>();

    Startup(StartupProgress progress) {
        this.progress = progress;
    }

    void add(String part, Runnable start) {
        starts.add(() -> {
            long begin = System.nanoTime();
            synchronized (progress) {
                progress.starting(part);
            }
            start.run();
            Duration took = Duration.ofNanos(System.nanoTime() - begin);
            synchronized (progress) {
                progress.ready(part, took);
            }
        });
    }

    /**
     * Starts all components, and waits until they are ready.
     *
     * @throws StackException the first failure; other components may still be starting
     */
    void run() {
        CompletionService<Object> completions = new ExecutorCompletionService<>(threads);
        try {
            List<Future<?>> running = new ArrayList<>();
            starts.forEach(start -> running.add(completions.submit(Executors.callable(start))));
            for (int done = 0; done < running.size(); done++) {
                completions.take().get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof StackException known
                    ? known
                    : new StackException("The stack could not be started: " + e.getCause(), e.getCause());
        } catch (RejectedExecutionException e) {
            throw new StackException("The stack is being stopped.", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StackException("The start was interrupted.", e);
        }
    }

    /** Interrupts the starts in progress and rejects new ones, without waiting. */
    void cancel() {
        threads.shutdownNow();
    }

    /** Waits for the startup threads to end, because they could still write to the work folder. */
    void awaitEnd() {
        try {
            threads.awaitTermination(TERMINATION_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
