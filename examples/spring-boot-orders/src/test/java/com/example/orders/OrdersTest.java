package com.example.orders;

import io.outboxcdc.spring.test.AutoConfigureOutbox;
import io.outboxcdc.spring.test.OutboxEvents;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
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
    void aPlacedOrderIsShipped(@Autowired Shipping shipping) {
        shipping.ship(new OrderPlaced(7, "pen", 3));

        assertThat(shipping.latest()).containsExactly(new Shipping.Shipment(7, "pen", 3));
    }
}
