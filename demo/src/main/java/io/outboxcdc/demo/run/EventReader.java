package io.outboxcdc.demo.run;

import io.outboxcdc.delivery.topic.ArrivedEvent;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.kafka.TopicFollower;
import io.outboxcdc.pipeline.operation.OperationException;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Follows topics on its own thread, which calls the listener in the order of each partition. */
public final class EventReader implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(100);

    private final TopicFollower follower;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile CompletableFuture<Void> catchUp = CompletableFuture.completedFuture(null);
    private volatile boolean closing;
    private volatile @Nullable OperationException failure;

    private EventReader(TopicFollower follower) {
        this.follower = follower;
    }

    /** Reads the shipped configuration's topics from their beginning. */
    public static EventReader start(String bootstrapServers, Consumer<ArrivedEvent> listener) {
        Properties client = new Properties();
        client.put("bootstrap.servers", bootstrapServers);
        return start(client, EventTopics.shipped(), true, listener);
    }

    public static EventReader start(
            Properties client, EventTopics topics, boolean fromBeginning, Consumer<ArrivedEvent> listener) {
        try {
            EventReader reader = new EventReader(TopicFollower.matching(
                    client, topics::contains, fromBeginning ? Optional.of(Instant.EPOCH) : Optional.empty()));
            new Thread(() -> reader.run(client, listener), "event-reader").start();
            return reader;
        } catch (KafkaException e) {
            throw new OperationException(KafkaClients.failure(client, e), e);
        }
    }

    /** Throws the failure that stopped the reader, if any. */
    public void check() {
        if (failure != null) {
            throw failure;
        }
    }

    /** Returns whether the listener received, in time, every record that was committed before this call. */
    public boolean awaitCaughtUp(Duration atMost) throws InterruptedException {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        catchUp = reached;
        try {
            CompletableFuture.anyOf(reached, ended).get(atMost.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            return false;
        }
        check();
        return reached.isDone();
    }

    @Override
    public void close() {
        closing = true;
        follower.wakeup();
        ended.join();
    }

    @SuppressWarnings("UndefinedEquals") // Each request is its own key.
    private void run(Properties client, Consumer<ArrivedEvent> listener) {
        Map<CompletableFuture<Void>, BooleanSupplier> ends = new WeakHashMap<>();
        try (follower) {
            while (!closing) {
                ConsumerRecords<byte[], byte[]> records = follower.poll(POLL);
                long received = System.nanoTime();
                records.forEach(record -> listener.accept(ArrivedEvent.of(record, ArrivedEvent.TYPE_HEADER, received)));
                CompletableFuture<Void> request = catchUp;
                try {
                    if (!request.isDone()
                            && ends.computeIfAbsent(request, first -> follower.markEnd())
                                    .getAsBoolean()) {
                        request.complete(null);
                    }
                } catch (RetriableException unavailable) {
                    // The next round asks for the end offsets again.
                }
            }
        } catch (KafkaException e) {
            failure = closing ? null : new OperationException(KafkaClients.failure(client, e), e);
        } catch (RuntimeException e) {
            failure = new OperationException("The consumer of the event topics stopped: " + e, e);
        } finally {
            ended.complete(null);
        }
    }
}
