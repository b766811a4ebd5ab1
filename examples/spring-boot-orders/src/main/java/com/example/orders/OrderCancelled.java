package com.example.orders;

import io.outboxcdc.spring.AggregateEvent;

@AggregateEvent(aggregateType = "purchase", aggregateId = "orderId")
record OrderCancelled(long orderId, String reason) {}
