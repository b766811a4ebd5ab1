package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.router.internal.kafka.BatchingSender;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Wraps the task's producer. It sends nothing after a {@link FailStop}, lets a transaction commit only after Kafka has acknowledged its
 * records, counts pending writes for the stall detector, and explains Kafka's errors.
 *
 * <p>A record goes from {@link #send} to {@link GroupedSends}, which may collect
 * records to order them by partition. When they are <em>released</em>, {@link #dispatch} hands them to the {@link ProducerPool}.
 *
 * <p>Connect sends and commits on the task's thread, and callbacks run on the producer's I/O thread. The watchdog's threads call
 * {@link #fail} and {@link #releaseIfIdle}, and any thread may call the getters.
 */
final class GuardedProducer {

    /**
     * The producer methods that cannot commit. Any other, which a later Kafka may add, could end a transaction and is guarded
     * like a commit.
     */
    private static final Set<String> NEVER_COMMIT = Set.of(
            "initTransactions",
            "beginTransaction",
            "abortTransaction",
            "flush",
            "partitionsFor",
            "metrics",
            "clientInstanceId",
            "registerMetricForSubscription",
            "unregisterMetricFromSubscription",
            "close",
            "equals",
            "hashCode",
            "toString");

    private final Producer<byte[], byte[]> producer;
    private final BatchingSender sender;
    private final FailStop failStop;
    private final PendingWrites pending = new PendingWrites();
    private final ProducerPool pool;
    private final BatchLimit batchLimit;
    private final BrokerTurns turns = new BrokerTurns();
    private final GroupedSends grouped;
    private final SendErrors errors;
    private final Optional<String> offsetsTopic;
    private final Optional<LossDetector> losses;
    private final Optional<TransactionAcks> acks;
    private final AtomicLong sends = new AtomicLong();
    private volatile boolean inTransaction;

    /** {@code offsetsTopic} is present only with exactly-once, where this producer writes records and offsets in transactions. */
    GuardedProducer(
            Producer<byte[], byte[]> producer,
            BatchingSender sender,
            FailStop failStop,
            BatchLimit batchLimit,
            PartitionGrouping grouping,
            Optional<String> offsetsTopic,
            Optional<LossDetector> losses) {
        this.producer = producer;
        this.sender = sender;
        this.failStop = failStop;
        this.batchLimit = batchLimit;
        this.offsetsTopic = offsetsTopic;
        this.losses = losses;
        pool = new ProducerPool(sender, failStop, pending, System::nanoTime);
        boolean transactional = offsetsTopic.isPresent();
        errors = new SendErrors(producer, transactional);
        acks = transactional ? losses.map(detector -> new TransactionAcks(detector, grouping)) : Optional.empty();
        Optional<SendRounds> rounds = transactional ? Optional.of(new SendRounds(producer, pending)) : Optional.empty();
        grouped = new GroupedSends(grouping, turns, rounds, pool::requestMetadata, this::dispatch);
    }

    /** A dynamic proxy, because the methods of {@link Producer} differ between Kafka versions. */
    @SuppressWarnings("unchecked")
    Producer<byte[], byte[]> proxy(Runnable onClose) {
        return (Producer<byte[], byte[]>) Proxy.newProxyInstance(
                Producer.class.getClassLoader(), new Class<?>[] {Producer.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        onClose.run();
                    }
                    try {
                        return invoke(method, arguments);
                    } catch (RuntimeException e) {
                        failStop.throwIfStopped();
                        throw errors.explain(e);
                    }
                });
    }

    /** Sends the rest of the previous poll. It may then pause briefly, while Kafka completes the last transaction. */
    void beforePoll() {
        try {
            grouped.release();
        } finally {
            failStop.throwIfStopped();
        }
        turns.awaitMarkers();
    }

    boolean inTransaction() {
        return inTransaction;
    }

    PendingWrites pending() {
        return pending;
    }

    ProducerPool pool() {
        return pool;
    }

    BrokerTurns turns() {
        return turns;
    }

    void releaseIfIdle() {
        grouped.releaseIfIdle();
    }

    /** Fails the task for good. */
    void fail(DeliveryException cause) {
        failStop.stop(cause);
    }

    @SuppressWarnings({"unchecked", "FutureReturnValueIgnored"}) // the proxy returns the future
    private @Nullable Object invoke(Method method, Object[] arguments) throws Throwable {
        String name = method.getName();
        if (name.equals("send") && arguments.length == 2) {
            return send((ProducerRecord<byte[], byte[]>) arguments[0], (Callback) arguments[1]);
        }
        if (name.equals("beginTransaction") || name.equals("commitTransaction") || name.equals("abortTransaction")) {
            inTransaction = name.equals("beginTransaction");
        }
        if (name.equals("abortTransaction")) {
            acks.ifPresent(TransactionAcks::abort);
        }
        // These must not overtake collected records. Connect never sends without a callback, so that is not tracked.
        if (name.equals("send") || name.equals("flush") || name.equals("abortTransaction")) {
            grouped.release();
        }
        if (name.equals("flush")) {
            pool.flushExtras();
        }
        boolean mayCommit = offsetsTopic.isPresent() && !NEVER_COMMIT.contains(name);
        return mayCommit ? commit(method, arguments) : forward(method, arguments);
    }

    private @Nullable Object forward(Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(producer, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
        // Skip the batch size check for an offset: it is one small record, and the connector may lack the ACL to read
        // the offsets topic's limit.
        if (isOffset(record)) {
            grouped.releaseBefore(record);
            // Label the offset with the predicted end of each partition, to detect losses. The commit corrects it.
            return dispatch(acks.map(labels -> labels.labelled(record)).orElse(record), callback);
        }
        if (batchLimit.startsNewBatch(record)) {
            grouped.release();
            pool.flush();
        }
        sender.prepare(record.topic());
        Future<RecordMetadata> result = grouped.send(record, callback);
        acks.ifPresent(labels -> labels.expect(record));
        return result;
    }

    private boolean isOffset(ProducerRecord<byte[], byte[]> record) {
        return record.topic().equals(offsetsTopic.orElse(null));
    }

    /** Calls never overlap: {@link GroupedSends} locks, and offsets come only with transactions, where no timer releases. */
    private Future<RecordMetadata> dispatch(ProducerRecord<byte[], byte[]> record, Callback callback) {
        PendingWrites.Counter write = pending.start(record.topic());
        // Offset records are not tracked, because the next start detects a lost offset anyway.
        LossDetector detector = isOffset(record) ? null : losses.orElse(null);
        long sequence = sends.incrementAndGet();
        try {
            ProducerPool.Route route = pool.route(record);
            // This comes after the pool, which may have waited for a write that has failed.
            failStop.throwIfStopped();
            Callback watched = failStop.watch(route.sender().producer(), callback);
            return route.sender().send(route.record(), (metadata, error) -> {
                write.finish();
                if (detector != null && error == null) {
                    detector.acknowledged(sequence, metadata);
                }
                watched.onCompletion(metadata, error == null ? null : errors.explain(record, error));
            });
        } catch (RuntimeException e) {
            write.finish();
            throw e;
        }
    }

    /**
     * The producer's I/O thread checks for unsent records and takes the next transactional request in two steps. With transaction
     * version 2, a send and a commit between the two let the commit overtake the record. After a flush there is nothing to overtake.
     */
    private @Nullable Object commit(Method method, Object[] arguments) throws Throwable {
        grouped.release();
        PendingWrites.Counter write = pending.start(offsetsTopic.orElseThrow());
        try {
            sender.flush();
            failStop.throwIfStopped();
            // Do not commit if Kafka has lost earlier records, which this transaction would overtake.
            losses.ifPresent(LossDetector::throwIfLost);
            acks.ifPresent(this::correctOffsets);
            long start = System.nanoTime();
            Object result = forward(method, arguments);
            turns.committed(System.nanoTime() - start);
            return result;
        } finally {
            write.finish();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed send fails the commit
    private void correctOffsets(TransactionAcks transaction) {
        for (ProducerRecord<byte[], byte[]> offset : transaction.corrections()) {
            dispatch(offset, (metadata, error) -> {});
            producer.flush();
        }
    }
}
