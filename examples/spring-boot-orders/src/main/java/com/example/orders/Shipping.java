package com.example.orders;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.stereotype.Component;

import java.util.List;

@Component
class Shipping {

    record Shipment(long orderId, String item, int quantity) {}

    private static final Logger LOG = LoggerFactory.getLogger(Shipping.class);

    private final JdbcClient jdbc;

    Shipping(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    /** Runs in the transaction that claims the message, so a redelivery creates no second shipment. */
    @KafkaListener(topics = "outbox.event.purchase", groupId = "shipping", containerFactory = "inboxContainerFactory")
    void ship(OrderPlaced order) {
        jdbc.sql("INSERT INTO orders.shipment (order_id, item, quantity) VALUES (?, ?, ?)")
                .params(order.orderId(), order.item(), order.quantity())
                .update();
        LOG.info("Shipping order {}", order.orderId());
    }

    List<Shipment> latest() {
        return jdbc.sql("SELECT order_id, item, quantity FROM orders.shipment ORDER BY id DESC LIMIT 100")
                .query(Shipment.class)
                .list();
    }
}
