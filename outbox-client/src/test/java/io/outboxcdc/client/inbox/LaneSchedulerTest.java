package io.outboxcdc.client.inbox;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import static org.assertj.core.api.Assertions.assertThat;

class LaneSchedulerTest {

    private static final Connection NO_DATABASE = (Connection) Proxy.newProxyInstance(
            LaneSchedulerTest.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (connection, method, arguments) -> {
                throw new AssertionError(method + " is not for a scheduler to call");
            });

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger looks = new AtomicInteger();

    /** As with 100,000 keys that wait for their next attempt: else those that are due would wait for such looks. */
    @Test
    void afterALongLookThatFoundNothingThereIsNoneForALongerTime() throws SQLException {
        LaneScheduler scheduler = scheduler(Duration.ofSeconds(2), List.of());

        look(scheduler);
        look(scheduler);
        assertThat(looks).hasValue(1);

        nanos.addAndGet(Duration.ofSeconds(8).toNanos());
        look(scheduler);
        assertThat(looks).hasValue(2);
    }

    @Test
    void whatIsNewIsFoundByTheNextLookWhenLooksAreShortOrFindSomething() throws SQLException {
        for (LaneScheduler scheduler : List.of(
                scheduler(Duration.ofMillis(2), List.of()),
                scheduler(Duration.ofSeconds(2), List.of(new UUID(1, 1))))) {
            looks.set(0);
            look(scheduler);
            look(scheduler);
            assertThat(looks).hasValue(2);
        }
    }

    private LaneScheduler scheduler(Duration look, List<UUID> found) {
        return new LaneScheduler(
                (connection, after, limit) -> {
                    looks.incrementAndGet();
                    nanos.addAndGet(look.toNanos());
                    return found;
                },
                nanos::get);
    }

    private static void look(LaneScheduler scheduler) throws SQLException {
        scheduler.lock(NO_DATABASE, scheduler.next());
    }
}
