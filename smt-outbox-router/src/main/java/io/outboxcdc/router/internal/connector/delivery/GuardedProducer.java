package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Wraps the task's producer: commits only acknowledged records, counts pending writes, and names what Kafka rejects. */
final class GuardedProducer {

    private static final int LONGEST_ID = 64;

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

    private static final Set<String> NEEDS_EARLIER_SENDS = Set.of("send", "flush", "abortTransaction");

    private final Producer<byte[], byte[]> producer;
    private final PendingWrites pending;
    private final BatchLimit batchLimit;
    private final BrokerTurns turns = new BrokerTurns();
    private final PartitionGrouping grouping;
    private final GroupedSends grouped;
    private final Optional<String> offsetsTopic;
    private volatile @Nullable DeliveryException stall;
    private volatile @Nullable DeliveryException rejection;
    private final AtomicLong sends = new AtomicLong();
    private volatile @Nullable LossDetector losses;
    private volatile Optional<TransactionAcks> acks = Optional.empty();
    private volatile Runnable beforeCommit = () -> {};

    GuardedProducer(
            Producer<byte[], byte[]> producer,
            PendingWrites pending,
            BatchLimit batchLimit,
            PartitionGrouping grouping,
            Optional<String> offsetsTopic) {
        this.producer = producer;
        this.pending = pending;
        this.batchLimit = batchLimit;
        this.grouping = grouping;
        this.offsetsTopic = offsetsTopic;
        grouped = new GroupedSends(
                grouping, turns, offsetsTopic.map(topic -> new SendRounds(producer, pending)), this::dispatch);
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
                        throwIfStalled();
                        noteThrottling(e);
                        throw Objects.requireNonNullElse(rejection, e);
                    }
                });
    }

    void reportTo(LossDetector detector) {
        losses = detector;
        acks = offsetsTopic.map(topic -> new TransactionAcks(detector, grouping));
    }

    void beforeCommit(Runnable action) {
        beforeCommit = action;
    }

    /** Sends the rest of the previous poll, and paces transactions. */
    void beforePoll() {
        try {
            grouped.release();
        } finally {
            throwIfStalled();
        }
        turns.awaitMarkers();
    }

    BrokerTurns turns() {
        return turns;
    }

    void releaseIfIdle() {
        grouped.releaseIfIdle();
    }

    /** Fails the task from another thread. Closing the producer releases a blocked send or commit. */
    void fail(DeliveryException cause) {
        stall = cause;
        producer.close(Duration.ZERO);
    }

    void throwIfStalled() {
        DeliveryException cause = stall;
        if (cause != null) {
            throw cause;
        }
    }

    @SuppressWarnings({"unchecked", "FutureReturnValueIgnored"}) // the proxy returns the future
    private @Nullable Object invoke(Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("send") && arguments.length == 2) {
            return send((ProducerRecord<byte[], byte[]>) arguments[0], (Callback) arguments[1]);
        }
        if (method.getName().equals("abortTransaction")) {
            acks.ifPresent(TransactionAcks::abort);
        }
        if (NEEDS_EARLIER_SENDS.contains(method.getName())) {
            grouped.release();
        }
        return offsetsTopic.isEmpty() || NEVER_COMMIT.contains(method.getName())
                ? forward(method, arguments)
                : commit(method, arguments);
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
            return dispatch(acks.map(next -> next.labelled(record)).orElse(record), callback);
        }
        if (batchLimit.startsNewBatch(record)) {
            grouped.release();
            producer.flush();
        }
        Future<RecordMetadata> result = grouped.send(record, callback);
        acks.ifPresent(next -> next.expect(record));
        return result;
    }

    private boolean isOffset(ProducerRecord<byte[], byte[]> record) {
        return record.topic().equals(offsetsTopic.orElse(null));
    }

    private Future<RecordMetadata> dispatch(ProducerRecord<byte[], byte[]> record, Callback callback) {
        PendingWrites.Counter write = pending.start(record.topic());
        // Offset records are not tracked, because the next start detects a lost offset anyway.
        LossDetector detector = isOffset(record) ? null : losses;
        long sequence = sends.incrementAndGet();
        try {
            return producer.send(record, (metadata, error) -> {
                write.finish();
                if (detector != null && error == null) {
                    detector.acknowledged(sequence, metadata);
                }
                // Suppress callbacks after a stall. With errors.tolerance=all, Connect would skip the records that
                // fail() aborts.
                if (stall == null) {
                    callback.onCompletion(metadata, error == null ? null : explained(record, error));
                }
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
        beforeCommit.run();
        PendingWrites.Counter write = pending.start(offsetsTopic.orElseThrow());
        try {
            producer.flush();
            throwIfStalled();
            // Do not commit if Kafka has lost earlier records, which this transaction would overtake.
            Optional.ofNullable(losses).ifPresent(LossDetector::throwIfLost);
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

    private Exception explained(ProducerRecord<byte[], byte[]> record, Exception error) {
        boolean tooLarge = error instanceof RecordTooLargeException || error instanceof RecordBatchTooLargeException;
        if (!(tooLarge || error instanceof InvalidRecordException || error instanceof InvalidTimestampException)) {
            noteThrottling(error);
            return Objects.requireNonNullElse(rejection, error);
        }
        DeliveryException explained = new DeliveryException(
                tooLarge ? TaskCode.RECORD_TOO_LARGE_FOR_KAFKA : TaskCode.RECORD_REFUSED,
                "Kafka rejected " + name(record) + " for topic "
                        + record.topic() + " (" + error
                        + "). Relax the limit, or grant DescribeConfigs on the topic so that the"
                        + " router can dead-letter such rows. Then restart the task.");
        // Keep the first rejection, because Kafka fails the transaction's other records with the same error.
        if (rejection == null && offsetsTopic.isPresent()) {
            rejection = explained;
        }
        return Objects.requireNonNullElse(rejection, explained);
    }

    private void noteThrottling(Exception error) {
        if (rejection == null && offsetsTopic.isPresent()) {
            Throttling.explain(error, producer).ifPresent(explained -> rejection = explained);
        }
    }

    private static String name(ProducerRecord<byte[], byte[]> record) {
        Header id = record.headers().lastHeader("id");
        return id == null || id.value() == null || id.value().length > LONGEST_ID
                ? "a record"
                : "event " + new String(id.value(), StandardCharsets.UTF_8).replaceAll("\\p{C}", "?");
    }
}
