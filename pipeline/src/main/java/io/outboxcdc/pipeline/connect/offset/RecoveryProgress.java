package io.outboxcdc.pipeline.connect.offset;

import io.outboxcdc.pipeline.Words;

/** How many of the events that a recovery has listed the task has published. */
public record RecoveryProgress(long published, long events) {

    public String describe() {
        return "recovery: " + published + " of " + Words.count(events, "event") + " published";
    }
}
