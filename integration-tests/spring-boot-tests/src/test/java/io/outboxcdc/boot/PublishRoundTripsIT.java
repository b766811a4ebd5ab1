package io.outboxcdc.boot;

import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.spring.OutboxPublisher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;

/** What publishing costs on a network, with the aggregate's lock. */
class PublishRoundTripsIT {

    private static final Account.Renamed EVENT = new Account.Renamed(1, "a");

    private final String url = Postgres.newDatabase();
    private ConfigurableApplicationContext context;
    private OutboxPublisher outbox;
    private TransactionTemplate transaction;

    @AfterEach
    void stop() {
        context.close();
    }

    @Test
    @Tag("full")
    void anEventOrABatchTakesOneRoundTripAndKeepsItsOrder() {
        start(Duration.ZERO);
        // The first event also reads the type of the payload column.
        roundTrips(() -> outbox.publish(EVENT));

        // Often enough for the driver to prepare the statement on the server.
        assertThat(IntStream.range(0, 10).map(i -> roundTrips(() -> outbox.publish(EVENT))))
                .containsOnly(1);
        assertThat(roundTrips(() -> outbox.publishAll(batch(5_000)))).isOne();
        assertThat(roundTrips(() -> outbox.publishAll(batch(12_000)))).isEqualTo(3);
        assertThat(Postgres.jdbc(url)
                        .queryForList(
                                "SELECT payload::int FROM outbox WHERE aggregate_type = 'batch12000' ORDER BY created_at, ctid",
                                Integer.class))
                .isEqualTo(IntStream.range(0, 12_000).boxed().toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("full")
    void createdAtIsTakenAfterTheLastLock(int size) throws SQLException {
        start(Duration.ZERO);

        LockedWrites.assertCreatedAfterTheLock(
                url,
                "batch" + size,
                Integer.toString(size - 1),
                () -> roundTrips(() -> outbox.publishAll(batch(size))));
    }

    @Test
    @Tag("benchmark")
    void printsTheRateBesideAPlainInsertAtTwoMilliseconds() {
        start(Duration.ofMillis(2));
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
        Runnable insert = () -> jdbc.update(
                "INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload) VALUES (?, ?, ?, ?, ?::jsonb)",
                UUID.randomUUID(),
                "account",
                "1",
                "Renamed",
                "{\"id\": 1, \"name\": \"a\"}");

        for (String round : List.of("Warm-up", "Round 1", "Round 2", "Round 3")) {
            double plain = transactionsPerSecond(insert);
            double locked = transactionsPerSecond(() -> outbox.publish(EVENT));
            System.out.printf(
                    "%s: plain INSERT %.0f transactions/s; locked publish %.2f times that%n",
                    round, plain, locked / plain);
        }
    }

    private void start(Duration roundTrip) {
        context = Application.on(
                        RoundTripSockets.url(url, roundTrip),
                        Application.WITHOUT_JPA,
                        "outbox.sql.init=without-slot",
                        "outbox.lock=always")
                .run();
        outbox = context.getBean(OutboxPublisher.class);
        transaction = context.getBean(TransactionTemplate.class);
    }

    private static List<OutboxEvent> batch(int size) {
        return IntStream.range(0, size)
                .mapToObj(n ->
                        OutboxEvent.of("batch" + size, Integer.toString(n % 10)).withPayload(n))
                .toList();
    }

    private int roundTrips(Runnable work) {
        return transaction.execute(status -> {
            int before = RoundTripSockets.countOfThisThread();
            work.run();
            return RoundTripSockets.countOfThisThread() - before;
        });
    }

    private double transactionsPerSecond(Runnable work) {
        long start = System.nanoTime();
        for (int i = 0; i < 400; i++) {
            transaction.executeWithoutResult(status -> work.run());
        }
        return 400e9 / (System.nanoTime() - start);
    }
}
