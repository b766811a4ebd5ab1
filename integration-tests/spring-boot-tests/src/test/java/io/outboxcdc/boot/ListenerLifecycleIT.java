package io.outboxcdc.boot;

import io.outboxcdc.client.inbox.ParkMessageException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.springframework.context.SmartLifecycle;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.MessageListenerContainer;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Stored messages follow the state of their own listener's container. */
@Tag("full")
class ListenerLifecycleIT extends ListenerFixture {
    static class Listeners extends Recording implements SmartLifecycle {
        final CountDownLatch entered = new CountDownLatch(1);
        final CountDownLatch finish = new CountDownLatch(1);
        volatile boolean broken = true;
        private volatile boolean running;

        @KafkaListener(id = "own", idIsGroup = false, topics = TOPIC, containerFactory = INBOX)
        void own(OrderPlaced event) throws InterruptedException {
            if (broken) {
                throw new ParkMessageException("planned");
            }
            entered.countDown();
            finish.await();
            effect(running ? event.item() : "after its dependency stopped");
        }

        @KafkaListener(topics = TOPIC + "-other", containerFactory = INBOX)
        void other(OrderPlaced event) {
            effect(event.item());
        }

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return 0;
        }
    }

    private Listeners listeners;
    private MessageListenerContainer container;

    @WithAndWithoutWorkers
    void aPausedOrStoppedListenerGetsNothingWhileAnotherOfItsGroupContinues(String mode) {
        startIn(mode);
        listeners.finish.countDown();
        TopicPartition partition = new TopicPartition(topic, 0);

        assertHeldBetween(container::pause, container::resume);
        assertHeldBetween(() -> container.pausePartition(partition), () -> container.resumePartition(partition));
        assertHeldBetween(container::stop, container::start);
        assertHeldBetween(() -> container.stopAbnormally(() -> {}), container::start);
        MessageListenerContainer child = ((ConcurrentMessageListenerContainer<?, ?>) container)
                .getContainers()
                .get(0);
        assertHeldBetween(child::stop, child::start);
    }

    @WithAndWithoutWorkers
    void pauseAndShutdownCompleteOnlyAfterARunningHandler(String mode) {
        startIn(mode);
        park();
        retry();
        eventually(() -> assertThat(listeners.entered.getCount()).isZero());

        CompletableFuture<Void> closed;
        try {
            container.pause();
            var child = ((ConcurrentMessageListenerContainer<?, ?>) container)
                    .getContainers()
                    .get(0);
            eventually(() -> assertThat(child.isContainerPaused()).isTrue());
            assertThat(container.isContainerPaused()).isFalse();
            closed = CompletableFuture.runAsync(context::close, Thread.ofPlatform()::start);
            await().during(Duration.ofSeconds(2)).until(listeners::isRunning);
        } finally {
            listeners.finish.countDown();
        }

        assertThat(closed).succeedsWithin(Duration.ofSeconds(25));
        awaitEffects("stored");
    }

    private void assertHeldBetween(Runnable suspend, Runnable resume) {
        database.execute("DELETE FROM effect");
        park();
        suspend.run();
        retry();
        placeIn(topic + "-other", 0, "other");
        awaitEffects("other");
        await().during(Duration.ofMillis(1200))
                .until(() -> column("SELECT text FROM effect").size() == 1);

        resume.run();
        awaitEffects("other", "stored");
    }

    private void startIn(String mode) {
        Broker.with(topic + "-other");
        start(Listeners.class, mode, "spring.kafka.consumer.heartbeat-interval=200ms");
        listeners = context.getBean(Listeners.class);
        container = context.getBean(KafkaListenerEndpointRegistry.class).getListenerContainer("own");
    }

    private void park() {
        listeners.broken = true;
        place("k", "stored");
        eventually(() -> assertThat(parked()).hasSize(1));
    }

    private void retry() {
        listeners.broken = false;
        database.execute("UPDATE inbox_message SET state = 'waiting', attempts = 0");
    }
}
