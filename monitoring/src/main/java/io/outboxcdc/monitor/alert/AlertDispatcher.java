package io.outboxcdc.monitor.alert;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;

/** Tells one receiver on a thread of its own: no slot goes unwatched while a receiver hangs. Thread-safe. */
public final class AlertDispatcher implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AlertDispatcher.class);

    /** For most receivers enough. One that has not answered by then is told again after the next start. */
    private static final long LAST_WORDS_SECONDS = 6;

    private final Delivery delivery;
    private final Runnable afterTelling;
    private final ExecutorService thread;

    /** @param afterTelling called on that thread when the receiver has taken something, which is then to be remembered */
    public AlertDispatcher(Delivery delivery, Runnable afterTelling) {
        this.delivery = delivery;
        this.afterTelling = afterTelling;
        // One round that waits is enough: it takes all that came before it begins.
        this.thread = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(1),
                round -> {
                    Thread made = new Thread(round, "slot-monitor-" + delivery.name());
                    made.setDaemon(true);
                    return made;
                },
                new DiscardPolicy());
    }

    /** What the receiver knows, and does not know yet. */
    public Delivery delivery() {
        return delivery;
    }

    /** Takes what a sample has found, and returns at once. */
    public void take(List<Alert> alerts) {
        delivery.take(alerts);
        thread.execute(this::round);
    }

    /** Waits a little for the message that is on its way, and for those that follow it. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(LAST_WORDS_SECONDS, TimeUnit.SECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            thread.shutdownNow();
        }
    }

    private void round() {
        try {
            while (delivery.sendNext()) {
                afterTelling.run();
            }
        } catch (RuntimeException e) {
            LOG.error("Failed to send alerts to the {}.", delivery.name(), e);
        }
    }
}
