package io.outboxcdc.admin.internal.state;

import java.time.Duration;
import java.util.Optional;

/** The worker's settings, as the task recorded them in its offset. Debezium's class and older plugins record none. */
public record WorkerSettings(Optional<Boolean> exactlyOnce, Optional<Duration> offsetFlushInterval) {

    public static final WorkerSettings UNKNOWN = new WorkerSettings(Optional.empty(), Optional.empty());
}
