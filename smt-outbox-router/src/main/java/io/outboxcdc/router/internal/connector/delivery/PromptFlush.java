package io.outboxcdc.router.internal.connector.delivery;

import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Sends a poll's records without waiting for {@code linger.ms}, whose default is 5 ms since Kafka 4.0. No record follows before the
 * next poll, and without transactions no commit flushes them. It shares its thread with nothing, because a flush blocks for as long as
 * a write is stalled.
 */
final class PromptFlush implements AutoCloseable {

    private final Runnable flush;
    private final ExecutorService thread;

    PromptFlush(Runnable flush, ThreadFactory threads) {
        this.flush = flush;
        // One waiting flush covers all later requests.
        thread = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(1),
                threads,
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /** False if the user has chosen to linger. */
    static boolean isNeeded(AbstractConfig producer) {
        return !producer.originals().containsKey(ProducerConfig.LINGER_MS_CONFIG)
                && producer.getLong(ProducerConfig.LINGER_MS_CONFIG) > 0;
    }

    /** Returns at once. A failed send reaches its callback. */
    void request() {
        thread.execute(flush);
    }

    /** Does not interrupt a flush, which ends when the producer closes. */
    @Override
    public void close() {
        thread.shutdown();
    }
}
