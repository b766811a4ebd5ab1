package com.example.orders;

import io.outboxcdc.spring.AggregateEvent;

@AggregateEvent(aggregateType = "purchase", aggregateId = "orderId")
record OrderPlaced(long orderId, String item, int quantity) {}
