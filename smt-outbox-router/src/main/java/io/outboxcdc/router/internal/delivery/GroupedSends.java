package io.outboxcdc.router.internal.delivery;

import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiFunction;

/**
 * Collects the records of a poll where {@link PartitionGrouping} calls for it, and sends them partition by partition. A record that
 * is never sent is never acknowledged, so Connect stores no offset past it. Any thread may release the records.
 */
final class GroupedSends {

    /** Bounds the memory of a connector whose polls have no byte limit. */
    private static final long MAX_BYTES = 8 << 20;

    private record Send(ProducerRecord<byte[], byte[]> record, Callback callback) {}

    private final PartitionGrouping grouping;
    private final BiFunction<ProducerRecord<byte[], byte[]>, Callback, Future<RecordMetadata>> producer;
    private final Map<TopicPartition, List<Send>> groups = new LinkedHashMap<>();
    private long bytes;
    private boolean growing;
    private volatile @Nullable Throwable failure;

    GroupedSends(
            PartitionGrouping grouping,
            BiFunction<ProducerRecord<byte[], byte[]>, Callback, Future<RecordMetadata>> producer) {
        this.grouping = grouping;
        this.producer = producer;
    }

    synchronized Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
        throwIfFailed();
        if (grouping.update(record.topic()) || bytes > MAX_BYTES) {
            release();
        }
        if (!grouping.isNeeded()) {
            return producer.apply(record, callback);
        }
        CompletableFuture<RecordMetadata> result = new CompletableFuture<>();
        Send send = new Send(record, (metadata, error) -> {
            if (error == null) {
                result.complete(metadata);
            } else {
                fail(error);
                result.completeExceptionally(error);
            }
            callback.onCompletion(metadata, error);
        });
        groups.computeIfAbsent(grouping.groupOf(record), unused -> new ArrayList<>())
                .add(send);
        bytes += record.value() == null ? 0 : record.value().length;
        growing = true;
        return result;
    }

    /** Sends what was collected. After a failure it always throws, so that neither a later record nor a commit passes the unsent ones. */
    synchronized void release() {
        sendAll();
        throwIfFailed();
    }

    /** For a timer, because a task that pauses, stops or waits does not poll. The task's next call throws any failure. */
    synchronized void releaseIfIdle() {
        if (!growing) {
            sendAll();
        }
        growing = false;
    }

    @SuppressWarnings({"FutureReturnValueIgnored", "ReturnValueIgnored"}) // the callback gets the outcome
    private void sendAll() {
        try {
            for (List<Send> group : groups.values()) {
                for (int i = 0; i < group.size() && failure == null; i++) {
                    producer.apply(group.get(i).record, group.get(i).callback);
                }
            }
        } catch (RuntimeException | Error e) {
            fail(e);
        }
        groups.clear();
        bytes = 0;
    }

    private void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    private void throwIfFailed() {
        Throwable cause = failure;
        if (cause != null) {
            throw cause instanceof DeliveryException explained
                    ? explained
                    : new ConnectException("Cannot send a record to Kafka: " + cause, cause);
        }
    }
}
