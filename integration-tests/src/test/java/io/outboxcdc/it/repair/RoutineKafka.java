package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import static org.awaitility.Awaitility.await;

/** What an administrator and consumers do to a pipeline's topics, and what those topics hold. It uses none of the product's readers. */
final class RoutineKafka implements AutoCloseable {

    private final Admin admin;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final KafkaProducer<byte[], byte[]> producer;

    RoutineKafka(String servers) {
        admin = TestStacks.admin(servers);
        consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        servers,
                        "isolation.level",
                        "read_committed",
                        "auto.offset.reset",
                        "earliest",
                        "allow.auto.create.topics",
                        "false",
                        "fetch.max.wait.ms",
                        "20",
                        "metadata.max.age.ms",
                        "500"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers), new ByteArraySerializer(), new ByteArraySerializer());
    }

    boolean exists(String topic) throws Exception {
        return admin.listTopics().names().get().contains(topic);
    }

    void create(String topic, Map<String, String> settings) throws Exception {
        if (!exists(topic)) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings)))
                    .all()
                    .get();
            await().until(() -> exists(topic));
        }
    }

    List<ConsumerRecord<byte[], byte[]>> records(String topic) throws Exception {
        List<TopicPartition> partitions = partitions(topic);
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        if (!partitions.isEmpty()) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
                consumer.poll(Duration.ofMillis(50)).forEach(records::add);
            }
            consumer.unsubscribe();
        }
        return records;
    }

    List<String> ids(String topic) throws Exception {
        return records(topic).stream()
                .map(record -> Topics.header(record, "id"))
                .toList();
    }

    /** Copies the last record with its headers, as a consumer's error handler does. */
    void copyLast(String topic, String retryTopic) throws Exception {
        List<ConsumerRecord<byte[], byte[]>> records = records(topic);
        if (!records.isEmpty()) {
            ConsumerRecord<byte[], byte[]> last = records.get(records.size() - 1);
            create(retryTopic, Map.of());
            producer.send(new ProducerRecord<>(retryTopic, null, last.key(), last.value(), last.headers()))
                    .get();
        }
    }

    void purge(String topic) throws Exception {
        admin.deleteRecords(partitions(topic).stream()
                        .collect(Collectors.toMap(each -> each, each -> RecordsToDelete.beforeOffset(-1))))
                .all()
                .get();
    }

    /** Lets the broker expire all records, and then raises the retention again. */
    void expire(String topic) throws Exception {
        set(topic, "retention.ms", "1");
        await().atMost(RepairPipeline.SOON)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(300))
                .until(() -> records(topic).isEmpty());
        set(topic, "retention.ms", "2592000000");
    }

    void set(String topic, String name, String value) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        admin.incrementalAlterConfigs(Map.of(
                        resource, List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
        await().until(() -> admin.describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .get(name)
                .value()
                .equals(value));
    }

    void addPartition(String topic) throws Exception {
        int count = partitions(topic).size() + 1;
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(count)))
                .all()
                .get();
        await().until(() -> partitions(topic).size() == count);
    }

    void delete(String topic) throws Exception {
        admin.deleteTopics(List.of(topic)).all().get();
        await().until(() -> !exists(topic));
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        consumer.close();
        admin.close(Duration.ZERO);
    }

    private List<TopicPartition> partitions(String topic) throws Exception {
        return exists(topic)
                ? admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().stream()
                        .map(each -> new TopicPartition(topic, each.partition()))
                        .toList()
                : List.of();
    }
}
