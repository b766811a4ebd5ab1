package com.example.orders;

import io.outboxcdc.spring.OutboxPublisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class OrderService {

    private static final Logger LOG = LoggerFactory.getLogger(OrderService.class);

    private final JdbcClient jdbc;
    private final OutboxPublisher outbox;

    OrderService(JdbcClient jdbc, OutboxPublisher outbox) {
        this.jdbc = jdbc;
        this.outbox = outbox;
    }

    /** The order and its event commit together. */
    @Transactional
    public OrderPlaced place(String item, int quantity) {
        long id = jdbc.sql("INSERT INTO orders.purchase (item, quantity) VALUES (?, ?) RETURNING id")
                .params(item, quantity)
                .query(Long.class)
                .single();
        OrderPlaced placed = new OrderPlaced(id, item, quantity);
        outbox.publish("purchase", id, "OrderPlaced", placed);
        LOG.info("Placing order {}", id);
        return placed;
    }
}
