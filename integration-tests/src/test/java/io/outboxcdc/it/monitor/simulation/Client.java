package io.outboxcdc.it.monitor.simulation;

import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Pipeline;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What reads a slot, and what the monitor is told about it. */
enum Client {
    /** The shipped connector with exactly-once. */
    CONTINUOUS(1),
    /** The shipped connector with at-least-once. The monitor cannot read its heartbeats in Kafka. */
    FLUSHING(60),
    /** An outbox without a heartbeat query. */
    QUIET(60),
    /** Stock Debezium on busy tables, which the monitor has only discovered. */
    DISCOVERED(60);

    final int flushSeconds;

    Client(int flushSeconds) {
        this.flushSeconds = flushSeconds;
    }

    ExpectedSlot expected() {
        if (this == DISCOVERED) {
            return ExpectedSlot.discovered("db", "outbox");
        }
        Pipeline pipeline = Pipeline.of(Map.of(
                "heartbeat.interval.ms",
                this == QUIET ? "5000" : "1000",
                "exactly.once.support",
                this == CONTINUOUS ? "required" : "requested"));
        return new ExpectedSlot(
                "db", "outbox", "outbox", "public.outbox", Optional.empty(), false, Optional.of(pipeline), Set.of());
    }
}
