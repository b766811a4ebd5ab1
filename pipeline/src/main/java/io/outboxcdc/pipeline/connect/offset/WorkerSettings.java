package io.outboxcdc.pipeline.connect.offset;

import java.time.Duration;
import java.util.Optional;

/**
 * The worker's settings, as the task recorded them in its offset. Debezium's class and older plugins record none.
 *
 * @param lacksKeepalives whether the offset is from a version of {@code OutboxConnector} that needs a heartbeat query
 */
public record WorkerSettings(
        Optional<Boolean> exactlyOnce, Optional<Duration> offsetFlushInterval, boolean lacksKeepalives) {

    public static final WorkerSettings UNKNOWN = new WorkerSettings(Optional.empty(), Optional.empty(), false);
}
