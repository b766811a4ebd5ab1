package io.outboxcdc.router.internal.connector.delivery;

import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Stops a task's producers for good, and remembers why. Kafka's producer sends a partition's next batch after one has failed, and
 * Connect flushes the producer of a failed task. Later events would therefore overtake the failed ones. Thread-safe.
 */
final class FailStop {

    private final List<Producer<?, ?>> producers = new CopyOnWriteArrayList<>();
    private final Set<Producer<?, ?>> closed = ConcurrentHashMap.newKeySet();
    private final boolean atFailedWrite;
    private final AtomicReference<@Nullable ConnectException> cause = new AtomicReference<>();
    private final AtomicBoolean closingAll = new AtomicBoolean();

    private FailStop(Producer<?, ?> producer, boolean atFailedWrite) {
        producers.add(producer);
        this.atFailedWrite = atFailedWrite;
    }

    /** Stops at the first failed write, and on request. */
    static FailStop atFailedWrite(Producer<?, ?> producer) {
        return new FailStop(producer, true);
    }

    /** Ignores failed writes. */
    static FailStop onRequest(Producer<?, ?> producer) {
        return new FailStop(producer, false);
    }

    void include(Producer<?, ?> producer) {
        producers.add(producer);
    }

    /** Discards all unsent records. Closing the producer also ends a blocked send or commit. */
    void stop(ConnectException reason) {
        cause.compareAndSet(null, reason);
        closeAll();
    }

    /** Call it before each send, and when a call fails, so that the cause replaces the error of a closed producer. */
    void throwIfStopped() {
        ConnectException reason = cause.get();
        if (reason != null) {
            throw reason;
        }
    }

    /** Returns the callback for a record that this thread is about to send through this producer. */
    Callback watch(Producer<?, ?> producer, Callback connect) {
        Thread caller = Thread.currentThread();
        return (metadata, error) -> {
            if (error == null || onFailure(producer, error, caller)) {
                connect.onCompletion(metadata, error);
            }
        };
    }

    /**
     * Returns whether to tell Connect. It does not learn of the records that a stop discards: it would log each, and with
     * {@code errors.tolerance=all} skip them.
     */
    private boolean onFailure(Producer<?, ?> producer, Exception error, Thread caller) {
        if (!atFailedWrite) {
            return cause.get() == null;
        }
        boolean first = cause.get() == null && cause.compareAndSet(null, DeliveryException.ofFailedSend(error));
        // On the producer's I/O thread, closing prevents the next request. On the caller's, the send itself has
        // failed, so every record in the producer is an earlier one and may still be delivered.
        if (!Thread.currentThread().equals(caller)) {
            close(producer);
            closeAll();
        }
        // The record that made Kafka reject a batch need not be its first.
        return first || error instanceof DeliveryException;
    }

    /** Only one thread does this. Closing waits for the producer's I/O thread, so two of those could wait for each other. */
    private void closeAll() {
        if (closingAll.compareAndSet(false, true)) {
            producers.forEach(this::close);
        }
    }

    /** A failed producer cannot rely on another thread that is about to close it, so only a completed close counts. */
    private void close(Producer<?, ?> producer) {
        if (!closed.contains(producer)) {
            producer.close(Duration.ZERO);
            closed.add(producer);
        }
    }
}
