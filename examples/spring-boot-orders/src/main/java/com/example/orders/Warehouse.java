package com.example.orders;

import io.outboxcdc.spring.OutboxPublisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.stereotype.Component;

import java.util.List;

/** Each handler runs in the transaction that claims its message, so a redelivery changes no stock. */
@Component
@KafkaListener(topics = "outbox.event.purchase", groupId = "warehouse", containerFactory = "inboxContainerFactory")
class Warehouse {

    record Stock(String item, int available) {}

    private static final Logger LOG = LoggerFactory.getLogger(Warehouse.class);

    private final JdbcClient jdbc;
    private final OutboxPublisher outbox;

    Warehouse(JdbcClient jdbc, OutboxPublisher outbox) {
        this.jdbc = jdbc;
        this.outbox = outbox;
    }

    @KafkaHandler
    void on(OrderPlaced order) {
        outbox.publish(reserve(order) ? new StockReserved(order.orderId()) : new StockUnavailable(order.orderId()));
    }

    /** The compensation. It has the same key as OrderPlaced, so it never arrives first. */
    @KafkaHandler
    void on(OrderCancelled order) {
        release(order.orderId());
    }

    List<Stock> stock() {
        return jdbc.sql("SELECT item, available FROM orders.stock ORDER BY item")
                .query(Stock.class)
                .list();
    }

    private boolean reserve(OrderPlaced order) {
        int updated = jdbc.sql("UPDATE orders.stock SET available = available - ? WHERE item = ? AND available >= ?")
                .params(order.quantity(), order.item(), order.quantity())
                .update();
        if (updated == 0) {
            return false;
        }
        jdbc.sql("INSERT INTO orders.reservation (order_id, item, quantity) VALUES (?, ?, ?)")
                .params(order.orderId(), order.item(), order.quantity())
                .update();
        LOG.info("Reserved order {}", order.orderId());
        return true;
    }

    private void release(long orderId) {
        jdbc.sql("""
                WITH released AS (DELETE FROM orders.reservation WHERE order_id = ? RETURNING item, quantity)
                UPDATE orders.stock SET available = available + quantity FROM released WHERE stock.item = released.item""").param(orderId).update();
    }
}
