package io.outboxcdc.pipeline.postgres.table;

import io.outboxcdc.pipeline.Words;

/** The aggregates that wait for a dead letter to be resolved, and their later events. */
public record HeldCount(long aggregates, long events) {

    public static final HeldCount NONE = new HeldCount(0, 0);

    public String describe() {
        return Words.count(aggregates, "held aggregate") + " with " + Words.count(events, "waiting event");
    }
}
