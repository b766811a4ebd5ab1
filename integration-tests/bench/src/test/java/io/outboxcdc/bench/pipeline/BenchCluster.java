package io.outboxcdc.bench.pipeline;

import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StackProcess;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;

/** The brokers of a run. The benchmark's own clients bypass the delay. */
final class BenchCluster {

    private final LocalStack stack;
    private final Delay delay;
    private final Set<String> created = new HashSet<>();

    BenchCluster(LocalStack stack, Delay delay) throws InterruptedException, ExecutionException {
        this.stack = stack;
        this.delay = delay;
        try (Admin admin = admin()) {
            // Kafka's default. The local broker starts with version 1.
            FeatureUpdate two = new FeatureUpdate((short) 2, FeatureUpdate.UpgradeType.UPGRADE);
            admin.updateFeatures(Map.of("transaction.version", two), new UpdateFeaturesOptions())
                    .all()
                    .get();
        }
    }

    /** Sets the round trip, and creates the shape's topics at their first use. */
    void apply(Shape shape) throws InterruptedException, ExecutionException {
        delay.setRoundTrip(shape.roundTrip());
        if (created.addAll(shape.topicNames())) {
            short replicas = (short) stack.brokers().size();
            try (Admin admin = admin()) {
                admin.createTopics(shape.topicNames().stream()
                                .map(name -> new NewTopic(name, shape.partitionsPerTopic(), replicas)
                                        .configs(Map.of("segment.bytes", "134217728", "retention.bytes", "268435456")))
                                .toList())
                        .all()
                        .get();
            }
        }
    }

    /** A {@code read_committed} consumer at the current end of these topics. */
    KafkaConsumer<byte[], byte[]> follow(List<String> topics, int partitionsPerTopic) {
        KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        stack.bootstrapServers(),
                        "isolation.level",
                        "read_committed",
                        "fetch.max.wait.ms",
                        "100",
                        "max.poll.records",
                        "10000",
                        "allow.auto.create.topics",
                        "false"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.assign(topics.stream()
                .flatMap(topic ->
                        IntStream.range(0, partitionsPerTopic).mapToObj(number -> new TopicPartition(topic, number)))
                .toList());
        consumer.endOffsets(consumer.assignment(), Trial.STALL).forEach(consumer::seek);
        return consumer;
    }

    /** The sum of the epochs of a partition's producers. With transaction version 2, each transaction adds one. */
    long producerEpochs(TopicPartition partition) {
        try (Admin admin = admin()) {
            return admin
                    .describeProducers(List.of(partition))
                    .partitionResult(partition)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join()
                    .activeProducers()
                    .stream()
                    .mapToLong(ProducerState::producerEpoch)
                    .sum();
        }
    }

    /** The CPU time that all brokers have used. */
    Duration cpu() {
        return stack.brokers().stream()
                .flatMap(broker ->
                        ProcessHandle.of(broker.pid())
                                .flatMap(process -> process.info().totalCpuDuration())
                                .stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    List<Long> pids() {
        return stack.brokers().stream().map(StackProcess::pid).toList();
    }

    private Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", stack.bootstrapServers()));
    }
}
