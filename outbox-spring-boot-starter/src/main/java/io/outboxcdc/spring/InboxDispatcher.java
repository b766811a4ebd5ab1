package io.outboxcdc.spring;

import io.micrometer.observation.ObservationRegistry;
import io.outboxcdc.client.inbox.Inbox;
import io.outboxcdc.client.inbox.InboxMessage;
import io.outboxcdc.client.inbox.MessageHandler;
import io.outboxcdc.client.internal.Admission;
import io.outboxcdc.client.internal.MessageTrace;
import io.outboxcdc.client.internal.TracedMessage;
import org.apache.kafka.common.TopicPartition;
import org.springframework.kafka.support.KafkaUtils;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;

import java.sql.Connection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Calls the listener of one consumer group that subscribes to a message's topic, within the message's trace. */
final class InboxDispatcher implements MessageHandler, Admission, MessageTrace.Source, AutoCloseable {

    final LongAdder skipped = new LongAdder();
    final LongAdder filtered = new LongAdder();

    private final Inbox inbox;
    private final String group;
    private final ObservationRegistry observations;
    private final Supplier<MessageTrace> unsampled;
    private final WorkerConnections connections;
    private final List<InboxEndpoint> endpoints = new CopyOnWriteArrayList<>();

    InboxDispatcher(
            Inbox inbox,
            ObservationRegistry observations,
            Supplier<MessageTrace> unsampled,
            WorkerConnections connections) {
        this.inbox = inbox;
        this.group = inbox.consumer();
        this.observations = observations;
        this.unsampled = unsampled;
        this.connections = connections;
    }

    synchronized void add(InboxEndpoint endpoint) {
        Assert.state(
                endpoints.stream().allMatch(other -> Collections.disjoint(other.topics(), endpoint.topics())),
                () -> "Two listeners of group '" + group + "' share a topic of " + endpoint.topics()
                        + ", so each would miss messages. Give each its own groupId, or make them @KafkaHandler methods of one listener.");
        endpoints.add(endpoint);
    }

    /** Whether a listener has stopped because of an error. */
    boolean hasFailed() {
        return endpoints.stream().anyMatch(endpoint -> !endpoint.container().isInExpectedState());
    }

    boolean isActive() {
        return endpoints.stream().anyMatch(endpoint -> endpoint.container().isActive());
    }

    /** A message without a listener is accepted, so that it fails visibly. */
    @Override
    public boolean accepts(TopicPartition partition) {
        return endpointOf(partition)
                .map(endpoint -> endpoint.container().accepts(partition))
                .orElse(true);
    }

    @Override
    public Optional<Runnable> admit(TopicPartition partition) {
        Runnable release = connections.acquire();
        Optional<Runnable> end = endpointOf(partition)
                .map(endpoint -> endpoint.container().beginAttempt(partition))
                .orElseGet(() -> ALWAYS.admit(partition));
        if (end.isEmpty()) {
            release.run();
        }
        return end.map(attempt -> () -> {
            release.run();
            attempt.run();
        });
    }

    private Optional<InboxEndpoint> endpointOf(TopicPartition partition) {
        return endpoints.stream().filter(each -> each.subscribesTo(partition)).findFirst();
    }

    @Override
    public MessageTrace begin(TracedMessage message) {
        return MessageObservation.start(message, group, observations);
    }

    @Override
    public MessageTrace unsampled() {
        return unsampled.get();
    }

    @Override
    public void handle(Connection connection, InboxMessage message) throws Exception {
        InboxEndpoint endpoint = endpointOf(new TopicPartition(message.topic(), message.partition()))
                .orElseThrow(() -> new IllegalStateException(
                        "No listener of group '" + group + "' subscribes to " + message.topic() + "."));
        connections.watchForNesting();
        // The source of the GROUP_ID header, which the container sets on its own threads only.
        KafkaUtils.setConsumerGroupId(group);
        RecordHandler.Outcome outcome = endpoint.invoke(message);
        if (outcome != RecordHandler.Outcome.HANDLED) {
            inbox.release(connection, message);
            countOnCommit(outcome == RecordHandler.Outcome.SKIPPED ? skipped : filtered);
        }
    }

    private static void countOnCommit(LongAdder counter) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                counter.increment();
            }
        });
    }

    @Override
    public void close() {
        endpoints.forEach(endpoint -> endpoint.decoder().close());
    }
}
