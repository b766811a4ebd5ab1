package io.outboxcdc.boot;

import io.outboxcdc.client.inbox.ParkMessageException;
import org.junit.jupiter.api.Tag;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

import static org.assertj.core.api.Assertions.assertThat;

/** Attempts, backoff and parking hold exactly, however many threads and instances compete for a message. */
@Tag("full")
class ListenerAttemptsIT extends ListenerFixture {
    private static final Map<Integer, List<Long>> CALLS = new ConcurrentHashMap<>();
    private static final Duration BACKOFF = Duration.ofMillis(300);

    static class Failing extends Recording {
        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(String payload) {
            int number = Integer.parseInt(payload);
            CALLS.computeIfAbsent(number, key -> new CopyOnWriteArrayList<>()).add(System.nanoTime());
            // Widens the gap between the rollback and the record of the failure.
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
                }
            });
            switch (number % 4) {
                case 0, 1 -> throw new ParkMessageException("planned");
                case 2 -> throw new IllegalStateException("planned");
                default -> jdbc.update("INSERT INTO checked_at_commit VALUES (?), (?)", number, number);
            }
        }
    }

    @WithAndWithoutWorkers
    void eachMessageGetsItsAttemptsAndNoMore(String mode) {
        CALLS.clear();
        database.execute("CREATE TABLE checked_at_commit (n int UNIQUE DEFERRABLE INITIALLY DEFERRED)");
        String[] settings = {mode, "outbox.inbox.retry.max-attempts=3", "outbox.inbox.retry.initial-delay=" + BACKOFF};
        start(Failing.class, settings);

        try (var second = instance(Failing.class, settings)) {
            burst(40, 20);
            eventually(() -> assertThat(parked()).hasSize(20));
            second.stop();
            context.stop();
        }

        assertThat(CALLS).hasSize(20).allSatisfy((number, times) -> {
            assertThat(times).hasSize(number % 4 < 2 ? 1 : 3);
            for (int retry = 1; retry < times.size(); retry++) {
                assertThat(Duration.ofNanos(times.get(retry) - times.get(retry - 1)))
                        .isGreaterThan(BACKOFF.multipliedBy(retry));
            }
        });
        assertThat(column("SELECT sum(attempts) FROM inbox_message")).containsExactly("40");
    }
}
