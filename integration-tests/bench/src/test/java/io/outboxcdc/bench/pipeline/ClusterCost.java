package io.outboxcdc.bench.pipeline;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** What a connector costs the brokers from now on. An offset that holds no record holds a transaction marker. */
final class ClusterCost implements AutoCloseable {

    /** The local worker's offsets topic has one partition, so it gets one marker per transaction. */
    private static final TopicPartition OFFSETS = new TopicPartition("outbox-connect-offsets", 0);

    private final BenchCluster cluster;
    private final KafkaConsumer<byte[], byte[]> eventTopics;
    private final KafkaConsumer<byte[], byte[]> offsetsTopic;
    private final Duration cpuAtStart;
    private final long epochsAtStart;
    private final long startNanos;

    ClusterCost(BenchCluster cluster, Shape shape) {
        this.cluster = cluster;
        eventTopics = cluster.follow(shape.topicNames(), shape.partitionsPerTopic());
        offsetsTopic = cluster.follow(List.of(OFFSETS.topic()), 1);
        epochsAtStart = cluster.producerEpochs(OFFSETS);
        cpuAtStart = cluster.cpu();
        startNanos = System.nanoTime();
    }

    /** The brokers' load since this object was created. Call it once, after the given number of events has arrived. */
    Map<Figure, Double> after(int events) {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        Duration cpu = cluster.cpu().minus(cpuAtStart);
        // The offset records cannot be counted, because Kafka compacts them during a trial.
        long transactions = cluster.producerEpochs(OFFSETS) - epochsAtStart;
        long offsetRecords = unread(offsetsTopic) - transactions;
        return Map.of(
                Figure.TRANSACTIONS_PER_SECOND, transactions / seconds,
                Figure.MARKERS_PER_SECOND, (unread(eventTopics) - events + transactions) / seconds,
                Figure.OFFSET_RECORDS_PER_SECOND, offsetRecords / seconds,
                Figure.BROKER_CPU_PERCENT, cpu.toMillis() / 10.0 / seconds);
    }

    private static long unread(KafkaConsumer<?, ?> consumer) {
        return consumer.endOffsets(consumer.assignment()).entrySet().stream()
                .mapToLong(end -> end.getValue() - consumer.position(end.getKey()))
                .sum();
    }

    @Override
    public void close() {
        eventTopics.close();
        offsetsTopic.close();
    }
}
