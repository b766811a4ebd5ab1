package io.outboxcdc.boot;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** A listener neither jumps over deleted records nor starts over unasked, and nothing else stops it. */
@Tag("full")
class ListenerPositionIT extends ListenerFixture {

    private final TopicPartition partition = new TopicPartition(topic, 0);
    private Admin admin;

    static class Steps extends Recording {
        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(String step) {
            effect(step);
        }
    }

    @BeforeEach
    void connect() {
        prepare();
        admin = Admin.create(Map.of("bootstrap.servers", servers));
    }

    @AfterEach
    void disconnect() {
        admin.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void expiredRecordsStopTheirPartitionUntilTheGapIsAccepted(int workers) throws Exception {
        listen("outbox.inbox.workers=" + workers);
        write("1");
        awaitEffects("1");
        listeners().stop();
        write("2", "3", "4");
        deleteBefore(3);

        listeners().start();

        eventually(() -> assertThat(health())
                .startsWith("DEGRADED")
                .contains("INBOX_RECORDS_EXPIRED", "outboxctl replay", "--to-earliest"));
        done(admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all());
        placeIn(topic, 1, "other");
        awaitEffects("1", "{\"item\": \"other\"}");
        eventually(() -> assertThat(health()).startsWith("DEGRADED"));

        listeners().stop();
        resetTo(3);
        listeners().start();

        awaitEffects("1", "{\"item\": \"other\"}", "4");
        assertThat(health()).startsWith("UP");
    }

    @Test
    void aGroupThatKafkaHasForgottenResumesAndAResetIsRespected() throws Exception {
        listen();
        write("1", "2");
        awaitEffects("1", "2");
        listeners().stop();
        database.execute("DELETE FROM inbox");
        eventually(() -> done(admin.deleteConsumerGroups(List.of(topic)).all()));
        write("3");

        listeners().start();
        awaitEffects("1", "2", "3");

        listeners().stop();
        resetTo(1);
        write("4");
        listeners().start();
        awaitEffects("1", "2", "3", "2", "4");

        listeners().stop();
        write("5", "6");
        resetTo(5);
        listeners().start();
        awaitEffects("1", "2", "3", "2", "4", "6");
        assertThat(health()).startsWith("UP");
    }

    @Test
    void aNewGroupAndTransactionMarkersAreNoGap() throws Exception {
        write("expired");
        deleteBefore(1);
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers, "transactional.id", topic),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            transact(producer, "1", true);
            transact(producer, "aborted", false);
            listen();
            transact(producer, "2", true);
            awaitEffects("1", "2");
            listeners().stop();
            // Everything that was written has expired, including the last marker.
            eventually(() -> deleteBefore(7));
            transact(producer, "3", true);
        }

        listeners().start();

        awaitEffects("1", "2", "3");
        assertThat(health()).startsWith("UP");
    }

    @Test
    void compactionIsNoGap() throws Exception {
        List<AlterConfigOp> compact = Stream.of(
                        new ConfigEntry("cleanup.policy", "compact"),
                        new ConfigEntry("segment.ms", "1"),
                        new ConfigEntry("min.cleanable.dirty.ratio", "0"))
                .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                .toList();
        listen();
        write("1");
        awaitEffects("1");
        listeners().stop();
        done(admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), compact))
                .all());
        write("2", "3");
        try (var reader = new KafkaConsumer<>(
                Map.of("bootstrap.servers", servers), new StringDeserializer(), new StringDeserializer())) {
            reader.assign(List.of(partition));
            eventually(() -> {
                send("closes the segment", null, "filler");
                reader.seekToBeginning(List.of(partition));
                assertThat(reader.poll(Duration.ofSeconds(2)))
                        .first()
                        .satisfies(first -> assertThat(first.value()).isEqualTo("3"));
            });
        }

        listeners().start();

        eventually(
                () -> assertThat(column("SELECT text FROM effect ORDER BY seq")).startsWith("1", "3", "filler"));
        assertThat(health()).startsWith("UP");
    }

    private void listen(String... properties) {
        Stream<String> prompt = Stream.of(
                "spring.kafka.consumer.properties.metadata.max.age.ms=300",
                "spring.kafka.consumer.heartbeat-interval=200ms");
        start(Steps.class, Stream.concat(prompt, Stream.of(properties)).toArray(String[]::new));
    }

    private KafkaListenerEndpointRegistry listeners() {
        return context.getBean(KafkaListenerEndpointRegistry.class);
    }

    private void write(String... steps) {
        Stream.of(steps).forEach(step -> send("k", null, step));
    }

    private void transact(KafkaProducer<String, String> producer, String step, boolean commit) {
        producer.beginTransaction();
        done(producer.send(new ProducerRecord<>(topic, "k", step)));
        if (commit) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
    }

    private void deleteBefore(long offset) {
        done(admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)))
                .all());
    }

    /** As {@code kafka-consumer-groups.sh --reset-offsets}, which needs the group to be empty. */
    private void resetTo(long offset) {
        eventually(() -> done(admin.alterConsumerGroupOffsets(topic, Map.of(partition, new OffsetAndMetadata(offset)))
                .all()));
    }

    private static void done(Future<?> request) {
        assertThat(request).succeedsWithin(Program.PATIENCE);
    }
}
