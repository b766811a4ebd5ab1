package io.outboxcdc.router.internal.upstream;

import java.util.List;

/** The private fields of Debezium and its JDBC driver. Only those of the binlog guard affect delivery; the others save time, memory or WAL. */
public enum DebeziumField implements PrivateField {
    // The gauges of the last event are sampled, because each refresh formats text.
    STREAMING_METRICS("io.debezium.pipeline.ChangeEventSourceCoordinator", "streamingMetrics"),
    EVENT_METER("io.debezium.pipeline.metrics.PipelineMetrics", "commonEventMeter"),
    EVENT_METADATA("io.debezium.pipeline.meters.CommonEventMeter", "metadataProvider"),
    STREAMING_METER("io.debezium.pipeline.metrics.DefaultStreamingChangeEventSourceMetrics", "streamingMeter"),
    STREAMING_METADATA("io.debezium.pipeline.meters.StreamingMeter", "metadataProvider"),

    // The reader waits on its socket instead of sleeping. The driver's blocking read holds the lock that confirmations
    // need.
    PG_STREAM("org.postgresql.core.QueryExecutorBase", "pgStream"),

    // Debezium's stream does not report the position of keepalives.
    DRIVER_STREAM("io.debezium.connector.postgresql.connection.PostgresReplicationConnection$1", "val$stream"),

    // The binlog guard watches the client's reconnects, and closes the queue after a failure. It needs Debezium 3.3.
    // Debezium has no getter for the streaming source before 3.4.
    STREAMING_SOURCE("io.debezium.pipeline.ChangeEventSourceCoordinator", "streamingSource"),
    BINLOG_CLIENT("io.debezium.connector.binlog.BinlogStreamingChangeEventSource", "client"),
    QUEUE_PROVIDER("io.debezium.connector.base.ChangeEventQueue", "queue"),

    // The path to a task of Debezium's own class, which Debezium passes to no extension: see QueueOwner.
    QUEUE("io.debezium.pipeline.EventDispatcher", "queue"),
    LOGGING_CONTEXT("io.debezium.connector.base.ChangeEventQueue", "loggingContextSupplier");

    private final String owner;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> names;

    DebeziumField(String owner, String... names) {
        this.owner = owner;
        this.names = List.of(names);
    }

    @Override
    public String owner() {
        return owner;
    }

    @Override
    public List<String> names() {
        return names;
    }

    @Override
    public boolean isWritten() {
        return this == QUEUE_PROVIDER || this == STREAMING_METADATA || this == EVENT_METADATA;
    }

    /** Whether the installed version has the field. */
    public boolean exists() {
        try {
            in(Class.forName(owner));
            return true;
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }
}
