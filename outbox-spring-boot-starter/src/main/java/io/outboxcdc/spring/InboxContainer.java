package io.outboxcdc.spring;

import org.apache.kafka.common.TopicPartition;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.MessageListenerContainer;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A listener container whose state also covers the stored messages that other threads pass to its listener. */
final class InboxContainer extends ConcurrentMessageListenerContainer<byte[], byte[]> {
    private record Attempt(TopicPartition partition, CompletableFuture<Boolean> ended) {}

    private final Set<Attempt> attempts = ConcurrentHashMap.newKeySet();
    private final InboxAccess access;

    InboxContainer(
            ConsumerFactory<? super byte[], ? super byte[]> consumers,
            ContainerProperties properties,
            InboxAccess access) {
        super(consumers, properties);
        this.access = access;
    }

    @Override
    protected void doStart() {
        access.require();
        super.doStart();
    }

    boolean isActive() {
        return isRunning() && !isPauseRequested();
    }

    /** The children, one per consumer thread, stop on their own after a fatal error and keep the pauses of partitions. */
    boolean accepts(TopicPartition partition) {
        if (!isActive() || isPartitionPauseRequested(partition)) {
            return false;
        }
        List<? extends MessageListenerContainer> children = getContainers();
        return children.stream().anyMatch(child -> child.isRunning() && !child.isPauseRequested())
                && children.stream().noneMatch(child -> child.isPartitionPauseRequested(partition));
    }

    /** Registers an attempt and returns what ends it, or empty if the listener must not be called now. */
    Optional<Runnable> beginAttempt(TopicPartition partition) {
        Attempt attempt = new Attempt(partition, new CompletableFuture<>());
        Runnable end = () -> {
            attempts.remove(attempt);
            attempt.ended().complete(true);
        };
        // Registered before the check, so that a concurrent stop either sees the attempt or prevents it.
        attempts.add(attempt);
        if (accepts(partition)) {
            return Optional.of(end);
        }
        end.run();
        return Optional.empty();
    }

    @Override
    public boolean isContainerPaused() {
        return super.isContainerPaused() && attempts.isEmpty();
    }

    @Override
    public boolean isPartitionPaused(TopicPartition partition) {
        return super.isPartitionPaused(partition)
                && attempts.stream().map(Attempt::partition).noneMatch(partition::equals);
    }

    /** Spring waits for the callback before it stops the beans of earlier phases. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // An attempt never completes exceptionally.
    protected void doStop(Runnable callback, boolean normal) {
        super.doStop(
                () -> CompletableFuture.allOf(
                                attempts.stream().map(Attempt::ended).toArray(CompletableFuture<?>[]::new))
                        .thenRun(callback),
                normal);
    }
}
