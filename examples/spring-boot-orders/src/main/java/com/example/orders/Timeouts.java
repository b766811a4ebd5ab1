package com.example.orders;

import io.outboxcdc.client.outbox.TraceContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionTemplate;

/** The saga's timeouts, as delayed events. Any number of instances can run this at once. */
@Component
class Timeouts {

    private final JdbcClient jdbc;
    private final TransactionTemplate transaction;
    private final TraceContext trace;
    private final Duration timeout;
    private final String publishDue;

    Timeouts(
            JdbcClient jdbc,
            TransactionTemplate transaction,
            TraceContext trace,
            @Value("${orders.reservation-timeout}") Duration timeout)
            throws IOException {
        this.jdbc = jdbc;
        this.transaction = transaction;
        this.trace = trace;
        this.timeout = timeout;
        this.publishDue = new ClassPathResource("publish-due-events.sql").getContentAsString(StandardCharsets.UTF_8);
    }

    /** Call it in the order's transaction. The event keeps the current trace. */
    void start(long orderId) {
        String[] headers = trace.headers().entrySet().stream()
                .flatMap(header -> Stream.of(header.getKey(), header.getValue()))
                .toArray(String[]::new);
        jdbc.sql("""
                        INSERT INTO orders.delayed_event (due_at, aggregate_type, aggregate_id, event_type, payload, headers)
                        VALUES (now() + ? * interval '1 millisecond', 'reservation', ?, 'ReservationTimedOut',
                            jsonb_build_object('orderId', ?), jsonb_object(?::text[]))""")
                .params(timeout.toMillis(), Long.toString(orderId), orderId, headers)
                .update();
    }

    /** The event may already be on its way, so its handler must still check the order's status. */
    void cancel(long orderId) {
        jdbc.sql("DELETE FROM orders.delayed_event WHERE aggregate_type = 'reservation' AND aggregate_id = ?")
                .param(Long.toString(orderId))
                .update();
    }

    @Scheduled(fixedDelay = 1000)
    void publishDue() {
        int moved;
        do {
            // Without a transaction, a pool with auto-commit off would roll the statement back.
            moved = transaction.execute(status -> jdbc.sql(publishDue).update());
        } while (moved > 0);
    }
}
