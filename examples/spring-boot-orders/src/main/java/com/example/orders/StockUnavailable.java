package com.example.orders;

import io.outboxcdc.spring.AggregateEvent;

@AggregateEvent(aggregateType = "reservation", aggregateId = "orderId")
record StockUnavailable(long orderId) {}
