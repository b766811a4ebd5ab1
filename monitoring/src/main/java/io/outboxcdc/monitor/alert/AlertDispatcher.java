package io.outboxcdc.monitor.alert;

import io.outboxcdc.monitor.delivery.Deliverable;
import io.outboxcdc.service.Daemons;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;

/** Notifies one receiver on its own thread, so that it cannot delay sampling. Thread-safe. */
public final class AlertDispatcher<T extends Deliverable<T>> implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AlertDispatcher.class);

    /** How long {@link #close} waits for pending alerts. The remaining ones are sent after the next start. */
    private static final long SHUTDOWN_TIMEOUT_SECONDS = 6;

    private final NotificationQueue<T> queue;
    private final Runnable afterSend;
    private final ExecutorService thread;

    /** {@code afterSend} runs on the dispatcher's thread after each accepted message. */
    public AlertDispatcher(NotificationQueue<T> queue, Runnable afterSend) {
        this.queue = queue;
        this.afterSend = afterSend;
        // One queued run is enough, because it sends everything that is pending.
        this.thread = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(1),
                Daemons.named("slot-monitor-" + queue.name()),
                new DiscardPolicy());
    }

    public NotificationQueue<T> queue() {
        return queue;
    }

    /** Queues a sample's alerts for sending, without blocking. */
    public void take(List<T> alerts) {
        queue.take(alerts);
        thread.execute(this::round);
    }

    /** Waits briefly for pending messages. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            thread.shutdownNow();
        }
    }

    private void round() {
        try {
            while (queue.sendNext()) {
                afterSend.run();
            }
        } catch (RuntimeException e) {
            LOG.error("Failed to send alerts to the {}.", queue.name(), e);
        }
    }
}
