package io.outboxcdc.boot;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.transaction.annotation.Transactional;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import static org.awaitility.Awaitility.await;

/** The rate of 16 workers on bursts of 1,000 keys. Each burst waits in Kafka, and meets an empty, analyzed {@code inbox_message}. */
@Tag("benchmark")
class BurstBenchmarkIT extends ListenerFixture {
    private static final int SMALL = Integer.getInteger("burst.size", 3_000);

    static class Listeners extends Recording {
        private final List<Long> calls = Collections.synchronizedList(new ArrayList<>());

        @Transactional
        @KafkaListener(id = "plain", groupId = TOPIC + "-plain", topics = TOPIC, autoStartup = "false")
        public void plain(String payload) {
            effect(payload);
            calls.add(System.nanoTime());
        }

        @KafkaListener(id = "workers", groupId = TOPIC, topics = TOPIC, autoStartup = "false", containerFactory = INBOX)
        public void workers(String payload) {
            plain(payload);
        }

        List<Long> calls() {
            return calls;
        }
    }

    @Test
    void printsTheRateOfALargeBurstBesideThatOfSmallOnes() {
        startWith(Duration.ZERO);
        workersRate(3 * SMALL);

        double small = (workersRate(SMALL) + workersRate(SMALL) + workersRate(SMALL)) / 3;
        double large = workersRate(100 * SMALL);

        System.out.printf("Burst of %d: %.2f of the rate for %d%n", 100 * SMALL, large / small, SMALL);
    }

    /** The plain listener has no backlog of its own, so it is timed on the first tenth. */
    @Test
    void printsTheRateBesideAPlainListenerAtTwoMilliseconds() {
        startWith(Duration.ofMillis(2));

        double workers = workersRate(10 * SMALL);
        double plain = rate("plain", SMALL);

        System.out.printf("Burst of %d at 2 ms: %.2f times the plain listener%n", 10 * SMALL, workers / plain);
    }

    private void startWith(Duration roundTrip) {
        start(
                Listeners.class,
                "spring.datasource.url=" + RoundTripSockets.url(url, roundTrip),
                "spring.datasource.hikari.maximum-pool-size=20",
                "spring.kafka.consumer.auto-offset-reset=earliest",
                "spring.kafka.listener.immediate-stop=true",
                "outbox.inbox.workers=16");
    }

    private double workersRate(int messages) {
        database.execute("TRUNCATE effect, inbox_message");
        database.execute("VACUUM ANALYZE inbox_message");
        burst(messages, 1_000);
        double rate = rate("workers", messages);
        awaitBurst(messages, 1_000);
        return rate;
    }

    private double rate(String listener, int messages) {
        List<Long> calls = context.getBean(Listeners.class).calls();
        calls.clear();
        MessageListenerContainer container =
                context.getBean(KafkaListenerEndpointRegistry.class).getListenerContainer(listener);
        container.start();
        await().atMost(Duration.ofMinutes(30)).until(() -> calls.size() >= messages);
        container.stop();
        double rate = (messages - 1) * 1e9 / (calls.get(messages - 1) - calls.get(0));
        System.out.printf("Burst of %d, %s: %.0f messages/s%n", messages, listener, rate);
        return rate;
    }
}
