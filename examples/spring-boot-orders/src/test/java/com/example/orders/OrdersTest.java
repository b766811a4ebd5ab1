package com.example.orders;

import io.outboxcdc.spring.test.AutoConfigureOutbox;
import io.outboxcdc.spring.test.OutboxEvents;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

import java.io.IOException;
import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;

@SpringBootTest
@AutoConfigureOutbox
class OrdersTest {

    @Autowired
    OrderService orders;

    @Autowired
    OutboxEvents events;

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry properties) throws IOException {
        // Stops when the JVM exits.
        EmbeddedPostgres postgres = EmbeddedPostgres.builder()
                .setPGStartupWait(Duration.ofMinutes(1))
                .start();
        properties.add("spring.datasource.url", () -> postgres.getJdbcUrl("postgres", "postgres"));
    }

    @Test
    void placingAnOrderPublishesItsEvent() {
        OrderPlaced order = orders.place("book", 2);

        events.assertOne("OrderPlaced")
                .hasAggregate("purchase", order.orderId())
                .hasPayloadContaining("{item: 'book', quantity: 2}");
    }

    @Test
    void aRolledBackOrderPublishesNothing(@Autowired TransactionTemplate transaction) {
        transaction.executeWithoutResult(status -> {
            orders.place("lamp", 1);
            status.setRollbackOnly();
        });

        events.assertNone();
    }

    @Test
    @Transactional
    void cancellingReleasesTheReservation(@Autowired Warehouse warehouse) {
        warehouse.on(new OrderPlaced(7, "pen", 3));
        events.assertOne("StockReserved").hasAggregate("reservation", 7);
        assertThat(warehouse.stock()).contains(new Warehouse.Stock("pen", 7));

        warehouse.on(new OrderCancelled(7, "too late"));

        assertThat(warehouse.stock()).contains(new Warehouse.Stock("pen", 10));
    }

    @Test
    @Transactional
    void anOrderBeyondTheStockIsCancelled(@Autowired Warehouse warehouse, @Autowired OrderSaga saga) {
        OrderPlaced order = orders.place("pen", 11);

        warehouse.on(order);
        events.assertOne("StockUnavailable");
        saga.on(new StockUnavailable(order.orderId()));

        events.assertOne("OrderCancelled").hasPayloadContaining("{reason: 'out of stock'}");
    }

    @Test
    void aLateReservationDoesNotConfirmACancelledOrder(@Autowired OrderSaga saga) {
        long id = orders.place("pen", 1).orderId();
        orders.cancel(id, "too late");

        saga.on(new StockReserved(id));

        assertThat(orders.latest()).contains(new OrderService.Order(id, "pen", 1, "CANCELLED"));
    }

    @Test
    @Transactional
    void anOrderWithoutAReplyIsCancelledAfterItsTimeout(
            @Autowired Timeouts timeouts, @Autowired OrderSaga saga, @Autowired JdbcClient jdbc) {
        long unanswered = orders.place("pen", 1).orderId();
        long confirmed = orders.place("pen", 1).orderId();
        saga.on(new StockReserved(confirmed));

        jdbc.sql("UPDATE orders.delayed_event SET due_at = now() WHERE aggregate_id IN (?, ?)")
                .params(Long.toString(unanswered), Long.toString(confirmed))
                .update();
        timeouts.publishDue();
        events.assertOne("ReservationTimedOut").hasAggregate("reservation", unanswered);

        saga.on(new ReservationTimedOut(unanswered));
        saga.on(new ReservationTimedOut(confirmed));
        events.assertOne("OrderCancelled").hasAggregate("purchase", unanswered);
    }
}
