package io.outboxcdc.boot;

import io.outboxcdc.client.inbox.WaitingMessages;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.kafka.annotation.KafkaListener;

import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import static org.assertj.core.api.Assertions.assertThat;

/** With outbox.inbox.workers, the keys of one partition are handled in parallel. */
@Tag("full")
class WorkersIT extends ListenerFixture {

    static class Orders extends Recording {
        private final CountDownLatch together = new CountDownLatch(3);

        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(OrderPlaced event) throws InterruptedException {
            effect(event.item());
            if (event.item().equals("together")) {
                together.countDown();
                assertThat(together.await(30, TimeUnit.SECONDS)).isTrue();
            } else if (event.item().equals("bad")) {
                throw new IllegalStateException();
            }
        }
    }

    @Test
    void keysOfOnePartitionRunAtTheSameTime() {
        start(Orders.class, "outbox.inbox.workers=3");

        List.of("a", "b", "c").forEach(key -> place(key, "together"));

        awaitEffects("together", "together", "together");
        assertThat(count("failures")).isZero();
    }

    @Test
    @Tag("ci")
    void aParkedMessageBlocksOnlyItsKey() throws SQLException {
        start(Orders.class, "outbox.inbox.workers=3", "outbox.inbox.retry.max-attempts=2");

        UUID bad = place("a", "bad");
        place("a", "second");
        place("a", "third");
        place("b", "other");
        eventually(() -> assertThat(parked()).hasSize(1));
        awaitEffects("other");

        WaitingMessages.of(new DriverManagerDataSource(url), topic).discard(bad.toString());
        awaitEffects("other", "second", "third");
    }
}
