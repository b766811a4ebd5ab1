package io.outboxcdc.monitor.alert;

import io.outboxcdc.health.alert.AlertRule;
import org.junit.jupiter.api.Test;

import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class AlertDispatcherTest {

    private final CountDownLatch entered = new CountDownLatch(1);
    private final CountDownLatch answer = new CountDownLatch(1);
    private final List<String> told = new CopyOnWriteArrayList<>();

    /** The outage that fills the disk can also make the webhook hang. */
    @Test
    void aHungReceiverDelaysNoSampleAndLaterReceivesAllAlerts() throws Exception {
        AtomicInteger remembered = new AtomicInteger();
        try (AlertDispatcher<Alert> dispatcher = new AlertDispatcher<>(
                new NotificationQueue<>(new Hanging(), Clock.systemUTC()), remembered::incrementAndGet)) {
            dispatcher.take(List.of(alert("a")));
            entered.await();

            dispatcher.take(List.of(alert("a"), alert("b")));
            dispatcher.take(List.of(ended("a"), alert("b")));
            dispatcher.take(List.of(alert("b")));
            assertThat(told).isEmpty();
            answer.countDown();

            await().until(() -> told.size() == 3);
        }
        assertThat(told).containsExactlyInAnyOrder("a", "b", "a is over");
        assertThat(remembered).hasValue(3);
    }

    @Test
    void shutdownWaitsForPendingDeliveries() throws Exception {
        AlertDispatcher<Alert> dispatcher =
                new AlertDispatcher<>(new NotificationQueue<>(new Hanging(), Clock.systemUTC()), () -> {});
        dispatcher.take(List.of(alert("a")));
        entered.await();
        answer.countDown();

        dispatcher.close();

        assertThat(told).containsExactly("a");
        assertThat(dispatcher.queue().save().waiting()).isEmpty();
    }

    private final class Hanging implements Receiver {

        @Override
        public String name() {
            return "hanging";
        }

        @Override
        public void send(String group, List<Alert> alerts) {
            entered.countDown();
            try {
                answer.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            alerts.forEach(alert -> told.add(group + (alert.resolved().isPresent() ? " is over" : "")));
        }
    }

    private static Alert alert(String database) {
        return new Alert(
                AlertRule.DATABASE_UNREADABLE, Map.of("database", database), "", "", Instant.EPOCH, Optional.empty());
    }

    private static Alert ended(String database) {
        return new Alert(
                AlertRule.DATABASE_UNREADABLE,
                Map.of("database", database),
                "",
                "",
                Instant.EPOCH,
                Optional.of(Instant.EPOCH));
    }
}
