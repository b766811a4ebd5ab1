package io.outboxcdc.router.internal.connector.delivery;

import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Collects the records of a poll where {@link PartitionGrouping} or {@link BrokerTurns} calls for it, and sends them partition by
 * partition. A record that is never sent is never acknowledged, so Connect stores no offset past it. Any thread may release the records.
 */
final class GroupedSends {

    /** Bounds the memory of a connector whose polls have no byte limit. */
    private static final long MAX_BYTES = 8 << 20;

    /**
     * The most records of a transaction that is written to one broker after another. A larger transaction gains more from writing
     * to all brokers at once.
     */
    private static final int MAX_RECORDS_IN_TURNS = 256;

    private record Send(ProducerRecord<byte[], byte[]> record, Callback callback) {}

    private final PartitionGrouping grouping;
    private final BiFunction<ProducerRecord<byte[], byte[]>, Callback, Future<RecordMetadata>> producer;
    private final Map<TopicPartition, List<Send>> groups = new LinkedHashMap<>();
    private final Consumer<List<String>> requestMetadata;
    private final BrokerTurns turns;
    private final Optional<SendRounds> rounds;
    private long recordsSinceOffset;
    private long bytes;
    private boolean growing;
    private volatile @Nullable Throwable failure;

    /** {@code rounds} is empty without transactions, where the task never waits for Kafka. */
    GroupedSends(
            PartitionGrouping grouping,
            BrokerTurns turns,
            Optional<SendRounds> rounds,
            Consumer<List<String>> requestMetadata,
            BiFunction<ProducerRecord<byte[], byte[]>, Callback, Future<RecordMetadata>> producer) {
        this.grouping = grouping;
        this.producer = producer;
        this.turns = turns;
        this.rounds = rounds;
        this.requestMetadata = requestMetadata;
    }

    synchronized Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
        throwIfFailed();
        if (grouping.update(record.topic()) || bytes > MAX_BYTES) {
            release();
        }
        recordsSinceOffset++;
        if (!grouping.isNeeded() && !grouping.hasNewTopics() && !takesTurns()) {
            release();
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
        sendAll(Optional.empty());
        throwIfFailed();
    }

    /** As {@link #release}, at the end of a transaction. */
    synchronized void releaseBefore(ProducerRecord<byte[], byte[]> offset) {
        sendAll(takesTurns() ? Optional.of(offset) : Optional.empty());
        recordsSinceOffset = 0;
        throwIfFailed();
    }

    /**
     * Sends the collected records from a timer, because a task that pauses, stops or waits does not poll. The task's next call
     * throws any failure.
     */
    synchronized void releaseIfIdle() {
        if (!growing) {
            sendAll(Optional.empty());
        }
        growing = false;
    }

    private boolean takesTurns() {
        return recordsSinceOffset <= MAX_RECORDS_IN_TURNS && turns.areQuicker() && grouping.isAllowed();
    }

    private void sendAll(Optional<ProducerRecord<byte[], byte[]>> inTurnsBefore) {
        if (groups.isEmpty()) {
            return;
        }
        try {
            if (grouping.hasNewTopics()) {
                requestMetadata.accept(grouping.takeNewTopics());
            }
            List<TopicPartition> partitions = List.copyOf(groups.keySet());
            boolean inTurns = inTurnsBefore.isPresent() && partitions.size() <= grouping.maxBatches();
            List<List<TopicPartition>> plan = inTurns
                    ? rounds.orElseThrow().byBroker(partitions, inTurnsBefore.orElseThrow())
                    : SendRounds.ofAtMost(grouping.maxBatches(), partitions);
            for (int round = 0; round < plan.size() && failure == null; round++) {
                if (round > 0 && inTurns) {
                    rounds.orElseThrow().finishTurn(turns.longestTurn());
                } else if (round > 0) {
                    // Flushing between rounds also frees the buffer. A send that blocked on a full buffer would wait
                    // for linger.ms.
                    rounds.ifPresent(sender -> sender.producer().flush());
                }
                plan.get(round).forEach(this::sendGroup);
            }
        } catch (RuntimeException | Error e) {
            fail(e);
        }
        groups.clear();
        bytes = 0;
    }

    @SuppressWarnings({"FutureReturnValueIgnored", "ReturnValueIgnored"}) // the callback gets the outcome
    private void sendGroup(TopicPartition partition) {
        for (Send send : Objects.requireNonNull(groups.get(partition))) {
            if (failure == null) {
                producer.apply(send.record, send.callback);
            }
        }
    }

    private void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    private void throwIfFailed() {
        Throwable cause = failure;
        if (cause != null) {
            throw DeliveryException.ofFailedSend(cause);
        }
    }
}
