package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;

/** The producer reserves a whole batch for each partition that it writes, and blocks when its buffer is full. */
final class ProducerBufferCheck {

    private static final long DEFAULT_BATCH_BYTES = 16_384;
    private static final long DEFAULT_BUFFER_BYTES = 32 << 20;

    /**
     * How often one poll may fill the producer's buffer before that is reported. A task that groups its records by partition pays
     * only one round trip each time it fills the buffer.
     */
    private static final int TOLERATED_REFILLS = 10;

    private ProducerBufferCheck() {}

    static void run(Pipeline pipeline, KafkaCluster kafka, Findings out) {
        ConnectorSettings producer = pipeline.settings().under("producer.override.");
        long batch = Math.max(1, producer.number("batch.size").orElse(DEFAULT_BATCH_BYTES));
        long buffer = producer.number("buffer.memory").orElse(DEFAULT_BUFFER_BYTES);
        long partitions = kafka.topics().entrySet().stream()
                .filter(topic -> pipeline.isEventTopic(topic.getKey()))
                .mapToLong(topic -> topic.getValue().partitions())
                .sum();
        boolean groups = pipeline.usesOutboxConnector()
                && producer.list("partitioner.class").isEmpty()
                && producer.list("interceptor.classes").isEmpty()
                && !producer.flag("partitioner.ignore.keys", false)
                && !pipeline.settings().keyword("errors.tolerance", "none").equals("all");
        if (partitions <= Math.max(1, buffer / batch) * (groups ? TOLERATED_REFILLS : 1)) {
            return;
        }
        out.warn(
                "PRODUCER_BUFFER",
                "the event topics have " + partitions + " partitions, but buffer.memory=" + buffer + " holds only "
                        + buffer / batch + " batches of batch.size=" + batch + ": a backlog drains slowly",
                fix(pipeline, batch, buffer, partitions));
    }

    private static String fix(Pipeline pipeline, long batch, long buffer, long partitions) {
        if (pipeline.usesOutboxConnector()) {
            return "Leave producer.override.batch.size unset, so that batches grow with the backlog, and set"
                    + " producer.override.buffer.memory=" + Math.max(buffer, DEFAULT_BATCH_BYTES * partitions) + ".";
        }
        long smaller = Math.max(Math.min(batch, DEFAULT_BATCH_BYTES), Long.highestOneBit(buffer / partitions));
        return "Set producer.override.batch.size=" + smaller + " and producer.override.buffer.memory="
                + Math.max(buffer, smaller * partitions) + ".";
    }
}
