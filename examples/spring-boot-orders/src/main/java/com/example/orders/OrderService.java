package com.example.orders;

import io.outboxcdc.spring.OutboxPublisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

import java.util.List;

@Service
class OrderService {

    record Order(long id, String item, int quantity, String status) {}

    private static final Logger LOG = LoggerFactory.getLogger(OrderService.class);

    private final JdbcClient jdbc;
    private final OutboxPublisher outbox;
    private final Timeouts timeouts;

    OrderService(JdbcClient jdbc, OutboxPublisher outbox, Timeouts timeouts) {
        this.jdbc = jdbc;
        this.outbox = outbox;
        this.timeouts = timeouts;
    }

    /** The order and its event commit together. */
    @Transactional
    public OrderPlaced place(String item, int quantity) {
        long id = jdbc.sql("INSERT INTO orders.purchase (item, quantity) VALUES (?, ?) RETURNING id")
                .params(item, quantity)
                .query(Long.class)
                .single();
        OrderPlaced placed = new OrderPlaced(id, item, quantity);
        outbox.publish(placed);
        timeouts.start(id);
        LOG.info("Placing order {}", id);
        return placed;
    }

    /** Returns false if the order does not exist or is already cancelled. */
    @Transactional
    public boolean cancel(long id, String reason) {
        int updated = jdbc.sql("UPDATE orders.purchase SET status = 'CANCELLED' WHERE id = ? AND status <> 'CANCELLED'")
                .param(id)
                .update();
        if (updated > 0) {
            outbox.publish(new OrderCancelled(id, reason));
            timeouts.cancel(id);
        }
        return updated > 0;
    }

    /** An order that was cancelled in the meantime stays cancelled. */
    @Transactional
    public void confirm(long id) {
        jdbc.sql("UPDATE orders.purchase SET status = 'CONFIRMED' WHERE id = ? AND status = 'PLACED'")
                .param(id)
                .update();
        timeouts.cancel(id);
    }

    /** Cancels an order for which the warehouse has not replied yet. */
    @Transactional
    public void expire(long id) {
        boolean waiting = jdbc.sql("SELECT status = 'PLACED' FROM orders.purchase WHERE id = ? FOR UPDATE")
                .param(id)
                .query(Boolean.class)
                .optional()
                .orElse(false);
        if (waiting) {
            cancel(id, "the warehouse did not reply in time");
        }
    }

    List<Order> latest() {
        return jdbc.sql("SELECT id, item, quantity, status FROM orders.purchase ORDER BY id DESC LIMIT 100")
                .query(Order.class)
                .list();
    }
}
