package io.outboxcdc.pipeline.connect.offset;

import java.time.Duration;
import java.util.Optional;

/** The worker's settings, as the task recorded them in its offset. Debezium's class records none. */
public record WorkerSettings(Optional<Boolean> exactlyOnce, Optional<Duration> offsetFlushInterval) {

    public static final WorkerSettings UNKNOWN = new WorkerSettings(Optional.empty(), Optional.empty());
}
