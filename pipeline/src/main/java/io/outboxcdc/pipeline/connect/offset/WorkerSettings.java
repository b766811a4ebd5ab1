package io.outboxcdc.pipeline.connect.offset;

import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.OffsetKey;

import java.time.Duration;
import java.util.Optional;

/** The worker's settings, as the task recorded them in its offset. Debezium's class records none. */
public record WorkerSettings(Optional<Boolean> exactlyOnce, Optional<Duration> offsetFlushInterval) {

    public static final WorkerSettings UNKNOWN = new WorkerSettings(Optional.empty(), Optional.empty());

    public static WorkerSettings of(ConnectorOffset offset) {
        Optional<Long> interval = OffsetKey.FLUSH_INTERVAL.findNumber(offset.values());
        return new WorkerSettings(
                OffsetKey.EXACTLY_ONCE.findBoolean(offset.values()),
                interval.filter(millis -> millis > 0).map(Duration::ofMillis));
    }
}
