package io.outboxcdc.it.inbox;

import io.outboxcdc.client.inbox.Inbox;
import io.outboxcdc.client.inbox.InboxGap;
import io.outboxcdc.client.inbox.InboxReceiver;
import io.outboxcdc.client.inbox.ReceivingConsumer;
import io.outboxcdc.it.fixture.KafkaScripts;
import io.outboxcdc.it.fixture.TestHome;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A consumer neither jumps over records that Kafka has deleted, nor starts over unasked. */
@Tag("full")
class InboxPositionIT extends ConsumerFixture {

    private TopicPartition partition;

    @SuppressWarnings("NullAway.Init") // before each test
    InboxPositionIT() {}

    @BeforeEach
    void namePartition() {
        partition = new TopicPartition(name, 0);
    }

    @Test
    void aPartitionWithExpiredRecordsWaitsUntilTheGapIsAccepted(@TempDir Path folder) throws Exception {
        String advice = stopAtGap("classic").advice();

        String command = advice.substring(advice.indexOf("kafka-consumer-groups.sh"));
        assertThat(Files.readString(TestHome.path().resolve("docs/how-to/use-the-inbox.md")))
                .contains(command.replace("SERVERS", "kafka:9092")
                        .replace(name + ":0", "outbox.event.order:2")
                        .replace(name, "billing"));
        append(0, 11, 60);
        KafkaScripts.run(folder, List.of(command.replace("SERVERS", stack.bootstrapServers())), Map.of());

        consumeUntil(72);
        assertThat(stack.effects(name, "k0")).hasSize(70).doesNotHaveDuplicates();
    }

    @Test
    void aGapAlsoStopsAConsumerWithTheNewGroupProtocol() throws Exception {
        stopAtGap("consumer");
    }

    private InboxGap stopAtGap(String protocol) throws Exception {
        append(0, 1, 10);
        consumeUntil(10);
        append(0, 11, 70);
        expireBefore(60);

        InboxGap gap = new InboxGap(name, name, 0, 10, 59);
        // The gap outlasts a restart, and other partitions continue.
        for (int run = 1; run <= 2; run++) {
            append(1, run, run);
            int expected = 10 + run;
            try (Running consumer = consume(new Effects(name), builder -> builder.kafka("group.protocol", protocol))) {
                await().atMost(SOON).until(() -> !consumer.gaps().isEmpty() || stack.effects(name) > expected);
                assertThat(consumer.gaps()).containsExactly(gap);
                awaitEffects(expected);
            }
        }
        assertThat(committed()).isEqualTo(10);
        return gap;
    }

    @Test
    void anAttachedLoopCommitsNothingOverAGapOfOneRecord() throws Exception {
        append(0, 1, 2);
        loopUntil(receiver(), () -> stack.effects(name) == 2);
        append(0, 3, 5);
        expireBefore(3);

        InboxReceiver receiver = receiver();
        loopUntil(receiver, () -> !receiver.gaps().isEmpty() || stack.effects(name) > 2);

        assertThat(stack.effects(name)).isEqualTo(2);
        assertThat(committed()).isEqualTo(2);
        assertThat(receiver.gaps()).isEmpty();
    }

    @Test
    void aGroupThatKafkaHasForgottenResumesWhereTheDatabaseIs() throws Exception {
        append(0, 1, 100);
        consumeUntil(100);
        stack.execute("DELETE FROM inbox WHERE consumer = '" + name + "'");

        int sent = 100;
        for (String reset : List.of("earliest", "latest")) {
            forgetGroup();
            sent++;
            append(0, sent, sent);
            try (Running ignored = consume(new Effects(name), builder -> builder.kafka("auto.offset.reset", reset))) {
                awaitNoLag();
            }
            assertThat(stack.effects(name)).isEqualTo(sent);
        }

        reset(0);
        consumeUntil(202);
    }

    @Test
    void aGapIsFoundAfterKafkaHasForgottenTheGroup() throws Exception {
        append(0, 1, 10);
        consumeUntil(10);
        append(0, 11, 30);
        expireBefore(20);
        forgetGroup();

        try (Running consumer = consume(new Effects(name))) {
            await().atMost(SOON).until(() -> !consumer.gaps().isEmpty() || stack.effects(name) > 10);
            assertThat(consumer.gaps()).containsExactly(new InboxGap(name, name, 0, 10, 19));
        }
    }

    @Test
    void aRecreatedTopicIsReadFromItsStart() throws Exception {
        append(0, 1, 10);
        consumeUntil(10);
        stack.admin().deleteTopics(List.of(name)).all().get();
        forgetGroup();
        await().atMost(SOON).ignoreExceptions().untilAsserted(() -> stack.createTopic(name, 3));
        append(0, 11, 30);

        consumeUntil(30);
    }

    @Test
    void aNewGroupAndANewPartitionHaveNoGap() throws Exception {
        append(0, 1, 20);
        expireBefore(10);
        consumeUntil(10);

        stack.admin()
                .createPartitions(Map.of(name, NewPartitions.increaseTo(4)))
                .all()
                .get();
        append(3, 1, 5);

        consumeUntil(15);
    }

    @Test
    void expiredTransactionMarkersAreNoGap() throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", stack.bootstrapServers(), "transactional.id", name),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            producer.initTransactions();
            transact(producer, 1, true);
            transact(producer, 2, false);
            loopUntil(receiver(), () -> committed() == 4);
            expireBefore(4);
            transact(producer, 3, true);
            consumeUntil(2);

            // A consumer that stops between a record and its marker has committed the marker's offset.
            reset(5);
            expireBefore(6);
            transact(producer, 4, true);
            consumeUntil(3);
        }

        assertThat(stack.effects(name, "k0")).containsExactly("1", "3", "4");
    }

    @Test
    void compactedRecordsAreNoGap() throws Exception {
        append(0, 1, 10);
        consumeUntil(10);
        List<AlterConfigOp> compaction = Map.of(
                        "cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0")
                .entrySet()
                .stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        stack.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), compaction))
                .all()
                .get();
        AtomicInteger last = new AtomicInteger(10);
        await().atMost(SOON).pollInterval(Duration.ofSeconds(1)).until(() -> {
            append(0, last.get() + 1, last.addAndGet(10));
            return offset(OffsetSpec.forTimestamp(0)) > 10;
        });

        try (Running consumer = consume(new Effects(name))) {
            await().atMost(SOON).until(() -> !consumer.gaps().isEmpty() || committed() == last.get());
            assertThat(consumer.gaps()).isEmpty();
        }
        assertThat(stack.effects(name, "k0")).endsWith(last.toString()).doesNotContain("11");
    }

    private void transact(KafkaProducer<byte[], byte[]> producer, int number, boolean commit) throws Exception {
        producer.beginTransaction();
        long offset = producer.send(record(0, number)).get().offset();
        if (commit) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
        await().atMost(SOON).until(() -> offset(OffsetSpec.latest()) == offset + 2);
    }

    private InboxReceiver receiver() {
        return InboxReceiver.of(stack.pool(), Inbox.of(name), QUICK, new Effects(name));
    }

    /** Commits after each record, as Spring does, and its position at the end. */
    private void loopUntil(InboxReceiver receiver, Callable<Boolean> done) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", stack.bootstrapServers(),
                "group.id", name,
                "enable.auto.commit", "false",
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest");
        try (ReceivingConsumer kafka = receiver.attach(
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()))) {
            kafka.subscribe(List.of(name));
            await().atMost(SOON).pollInSameThread().until(() -> {
                for (ConsumerRecord<byte[], byte[]> record : kafka.poll(Duration.ofMillis(100))) {
                    kafka.receive(record);
                    kafka.commitSync(Map.of(partition, new OffsetAndMetadata(record.offset() + 1)));
                }
                return done.call();
            });
            kafka.commitSync();
        }
    }

    private void consumeUntil(long effects) throws Exception {
        try (Running consumer = consume(new Effects(name))) {
            await().atMost(SOON)
                    .until(() ->
                            stack.effects(name) >= effects || !consumer.gaps().isEmpty());
            assertThat(consumer.gaps()).isEmpty();
        }
        assertThat(stack.effects(name)).isEqualTo(effects);
    }

    private void append(int to, int first, int last) {
        IntStream.rangeClosed(first, last).forEach(number -> stack.send(record(to, number)));
        stack.flush();
    }

    private ProducerRecord<byte[], byte[]> record(int to, int number) {
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(
                name, to, ("k" + to).getBytes(UTF_8), Integer.toString(number).getBytes(UTF_8));
        record.headers().add("id", InboxStack.id("k" + to, number).getBytes(UTF_8));
        return record;
    }

    private void expireBefore(long offset) throws Exception {
        stack.admin()
                .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    private void forgetGroup() throws Exception {
        stack.admin().deleteConsumerGroups(Set.of(name)).all().get();
    }

    private void reset(long offset) throws Exception {
        stack.admin()
                .alterConsumerGroupOffsets(name, Map.of(partition, new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private long offset(OffsetSpec which) throws Exception {
        return stack.admin()
                .listOffsets(Map.of(partition, which))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private long committed() throws Exception {
        OffsetAndMetadata offset = stack.admin()
                .listConsumerGroupOffsets(name)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(partition);
        return offset == null ? -1 : offset.offset();
    }
}
