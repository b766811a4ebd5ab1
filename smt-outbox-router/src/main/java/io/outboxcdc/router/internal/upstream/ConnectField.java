package io.outboxcdc.router.internal.upstream;

import java.util.List;

/** The private fields of Kafka Connect. Every supported version has them. */
public enum ConnectField implements PrivateField {
    // The path from a task's context to the worker's object for that task. Connect has no hook between writing an
    // offset and committing it, and none for a blocked send.
    CONFIG_STATE("connect.runtime.WorkerSourceTaskContext", "configState"),
    CONFIG_TRANSFORMER("connect.storage.ClusterConfigState", "configTransformer"),
    WORKER("connect.runtime.WorkerConfigTransformer", "worker"),
    TASKS("connect.runtime.Worker", "tasks"),
    TASK("connect.runtime.AbstractWorkerSourceTask", "task"),

    // The delivery guard wraps the producer, and reaches the same cluster with its settings.
    PRODUCER("connect.runtime.AbstractWorkerSourceTask", "producer"),
    PRODUCER_CONFIG("clients.producer.KafkaProducer", "producerConfig"),

    // Connect creates the producer before the task, which can then adapt the batch size and the send buffer only here.
    ACCUMULATOR("clients.producer.KafkaProducer", "accumulator"),
    BATCH_SIZE("clients.producer.internals.RecordAccumulator", "batchSize"),
    SENDER("clients.producer.KafkaProducer", "sender"),
    NETWORK_CLIENT("clients.producer.internals.Sender", "client"),
    SEND_BUFFER("clients.NetworkClient", "socketSendBuffer"),
    // A producer has no method that asks for the metadata of several topics at once.
    PRODUCER_METADATA("clients.producer.KafkaProducer", "metadata"),

    // With exactly-once, the offset store writes through its own reference to that producer.
    CONNECTOR_STORE("connect.storage.ConnectorOffsetBackingStore", "connectorStore"),
    OFFSET_LOG("connect.storage.KafkaOffsetBackingStore", "offsetLog"),
    OFFSETS_PRODUCER("connect.util.KafkaBasedLog", "producer"),

    // The acknowledgements of idle partitions are stored as an offset that no record carries.
    OFFSET_WRITER("connect.runtime.AbstractWorkerSourceTask", "offsetWriter"),

    // A task that waits out an outage must notice a stop.
    STOP_LATCH("connect.runtime.AbstractWorkerSourceTask", "stopRequestedLatch"),

    // The monitor needs the worker's offset.flush.interval.ms to recognize a stall. The worker has a getter from 4.1.
    WORKER_CONFIG("connect.runtime.AbstractWorkerSourceTask", "workerConfig"),

    // Transforms and converters run as one step, so that a rejected event can become a dead letter. From 4.1, each is
    // wrapped in a Plugin.
    TRANSFORMATION_CHAIN("connect.runtime.AbstractWorkerSourceTask", "transformationChain"),
    TRANSFORMATION_STAGES("connect.runtime.TransformationChain", "transformationStages"),
    KEY_CONVERTER("connect.runtime.AbstractWorkerSourceTask", "keyConverter", "keyConverterPlugin"),
    VALUE_CONVERTER("connect.runtime.AbstractWorkerSourceTask", "valueConverter", "valueConverterPlugin"),
    HEADER_CONVERTER("connect.runtime.AbstractWorkerSourceTask", "headerConverter", "headerConverterPlugin"),
    PLUGIN_INSTANCE("common.internals.Plugin", "instance"),

    // The binlog guard reads the stored offset, because Debezium drops the guard's labels when it loads one.
    TASK_CONTEXT("connect.source.SourceTask", "context"),

    // The path to a task's offset store. In Debezium's engine, the JDBC offset store answers from a cache that can be
    // stale.
    BACKING_STORE("connect.storage.OffsetStorageReaderImpl", "backingStore");

    private final String owner;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> names;

    ConnectField(String owner, String... names) {
        this.owner = "org.apache.kafka." + owner;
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
        return switch (this) {
            case PRODUCER, OFFSETS_PRODUCER, BATCH_SIZE, SEND_BUFFER -> true;
            case KEY_CONVERTER, VALUE_CONVERTER, HEADER_CONVERTER, PLUGIN_INSTANCE -> true;
            default -> false;
        };
    }
}
