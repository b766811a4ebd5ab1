package com.example.orders;

import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.stereotype.Component;

/** Completes an order when the warehouse replies, or fails to reply in time. */
@Component
@KafkaListener(topics = "outbox.event.reservation", groupId = "orders", containerFactory = "inboxContainerFactory")
class OrderSaga {

    private final OrderService orders;

    OrderSaga(OrderService orders) {
        this.orders = orders;
    }

    @KafkaHandler
    void on(StockReserved reply) {
        orders.confirm(reply.orderId());
    }

    @KafkaHandler
    void on(StockUnavailable reply) {
        orders.cancel(reply.orderId(), "out of stock");
    }

    @KafkaHandler
    void on(ReservationTimedOut timeout) {
        orders.expire(timeout.orderId());
    }
}
