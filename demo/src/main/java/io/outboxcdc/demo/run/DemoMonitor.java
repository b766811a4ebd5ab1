package io.outboxcdc.demo.run;

import io.outboxcdc.demo.local.LocalMonitor;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.service.Daemons;
import io.outboxcdc.stack.LocalStack;

import java.io.PrintWriter;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Starts the slot monitor beside a demo once the first event has arrived, so that a newcomer does not wait for it. */
final class DemoMonitor implements AutoCloseable {

    private static final long LOOK_MILLIS = 200;

    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread starter;

    DemoMonitor(DemoRun run, LocalStack stack, int port, PrintWriter err) {
        starter = Daemons.named("outbox-demo-monitor").newThread(() -> live(run, stack, port, err));
        starter.start();
    }

    /** Waits until the monitor has ended, if one was started. */
    @Override
    public void close() {
        closing.countDown();
        try {
            starter.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void live(DemoRun run, LocalStack stack, int port, PrintWriter err) {
        try {
            while (!run.hasSeenAnEvent()) {
                if (closing.await(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
            try (SlotMonitor monitor =
                    LocalMonitor.start(stack, port, false, err, err).orElse(null)) {
                closing.await();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
