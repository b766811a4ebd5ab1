package com.example.orders;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** The saga's timeouts, as delayed events. Any number of instances can run this at once. */
@Component
class Timeouts {

    private final JdbcClient jdbc;
    private final Duration timeout;
    private final String publishDue;

    Timeouts(JdbcClient jdbc, @Value("${orders.reservation-timeout}") Duration timeout) throws IOException {
        this.jdbc = jdbc;
        this.timeout = timeout;
        this.publishDue = new ClassPathResource("publish-due-events.sql").getContentAsString(StandardCharsets.UTF_8);
    }

    /** Call it in the order's transaction. */
    void start(long orderId) {
        jdbc.sql("""
                INSERT INTO orders.delayed_event (due_at, aggregate_type, aggregate_id, event_type, payload)
                VALUES (now() + ? * interval '1 millisecond', 'reservation', ?, 'ReservationTimedOut',
                    jsonb_build_object('orderId', ?))""")
                .params(timeout.toMillis(), Long.toString(orderId), orderId)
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
            moved = jdbc.sql(publishDue).update();
        } while (moved > 0);
    }
}
