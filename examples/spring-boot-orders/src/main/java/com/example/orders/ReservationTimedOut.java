package com.example.orders;

import io.outboxcdc.spring.AggregateEvent;

/** {@link Timeouts} writes this event with SQL. */
@AggregateEvent
record ReservationTimedOut(long orderId) {}
