package io.outboxcdc.it.compat;

import io.debezium.pipeline.ChangeEventSourceCoordinator;

/** Calls a method that Debezium 3.3 lacks. */
final class NeedsLaterDebezium {

    private NeedsLaterDebezium() {}

    static Object streamingSource(ChangeEventSourceCoordinator<?, ?> coordinator) {
        return coordinator.getStreamingSource();
    }
}
