package io.outboxcdc.router.internal.connector.delivery;

import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends a poll's records without waiting for {@code linger.ms}, whose default is 5 ms since Kafka 4.0. No record follows before the
 * next poll, and without transactions no commit flushes them. The flush runs on another thread, because it waits for Kafka.
 */
final class PromptFlush {

    private final Runnable flush;
    private final Executor thread;
    private final AtomicBoolean queued = new AtomicBoolean();

    PromptFlush(Runnable flush, Executor thread) {
        this.flush = flush;
        this.thread = thread;
    }

    /** False if the user has chosen to linger. */
    static boolean isNeeded(AbstractConfig producer) {
        return !producer.originals().containsKey(ProducerConfig.LINGER_MS_CONFIG)
                && producer.getLong(ProducerConfig.LINGER_MS_CONFIG) > 0;
    }

    /** Returns at once. A failed send reaches its callback. */
    void request() {
        if (queued.compareAndSet(false, true)) {
            try {
                thread.execute(() -> {
                    queued.set(false);
                    flush.run();
                });
            } catch (RejectedExecutionException e) {
                // The producer is closing, which sends or fails the records.
            }
        }
    }
}
