package io.outboxcdc.bench.pipeline;

import io.outboxcdc.stack.StackException;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * One contender while it runs.
 *
 * @param database where its events are written
 * @param jvm the process that publishes; empty for the raw slot
 * @param backlog the events that were waiting at its start
 */
record Trial(Feed feed, BenchDatabase database, Optional<ProcessHandle> jvm, int backlog, Cleanup cleanup)
        implements AutoCloseable {

    static final Duration STALL = Duration.ofMinutes(2);

    interface Cleanup {
        void run() throws SQLException;
    }

    /** Reads exactly this many events. {@code untilFirst} runs between polls, until the first one arrives. */
    void receive(int events, IntConsumer aggregateIds, Runnable untilFirst) throws SQLException {
        int received = 0;
        long progressed = System.nanoTime();
        while (received < events && System.nanoTime() - progressed < STALL.toNanos()) {
            if (received == 0) {
                untilFirst.run();
            }
            int polled = feed.poll(aggregateIds);
            if (polled > 0) {
                received += polled;
                progressed = System.nanoTime();
            }
        }
        if (received != events) {
            throw new StackException("The benchmark received " + received + " of " + events
                    + " events. Check the free disk space, and rerun with --work-folder to keep the logs.");
        }
    }

    Optional<Duration> cpu() {
        return jvm.flatMap(process -> process.info().totalCpuDuration());
    }

    @Override
    public void close() throws SQLException {
        feed.close();
        cleanup.run();
    }
}
