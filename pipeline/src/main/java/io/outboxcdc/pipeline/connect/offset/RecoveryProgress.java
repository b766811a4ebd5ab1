package io.outboxcdc.pipeline.connect.offset;

import io.outboxcdc.pipeline.Words;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.OffsetKey;

import java.util.Optional;

/** How many of the events that a recovery has listed the task has published. */
public record RecoveryProgress(long published, long events) {

    /** Empty unless the task still has a recovery's events to publish. */
    public static Optional<RecoveryProgress> of(ConnectorOffset offset) {
        long published = OffsetKey.LIST_PUBLISHED.number(offset.values());
        long events = OffsetKey.LIST_EVENTS.number(offset.values());
        return published < events ? Optional.of(new RecoveryProgress(published, events)) : Optional.empty();
    }

    public String describe() {
        return "recovery: " + published + " of " + Words.count(events, "event") + " published";
    }
}
