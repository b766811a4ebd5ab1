package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.kafka.BatchingSender;
import io.outboxcdc.router.internal.kafka.SendWindow;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.smt.topic.TopicLimits;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@SuppressWarnings("FutureReturnValueIgnored")
class GroupedSendsTest {

    private int partitions = 12;
    private long maxBatches = 20;
    private int hangingFlushes;
    private final List<String> calls = new ArrayList<>();
    private final TopicCatalog catalog = new TopicCatalog() {
        @Override
        public TopicLimits limits(String topic) {
            return new TopicLimits(Integer.MAX_VALUE, partitions, false, Long.MAX_VALUE, Long.MAX_VALUE);
        }
    };
    private final MockProducer<byte[], byte[]> kafka =
            new MockProducer<>(true, null, new ByteArraySerializer(), new ByteArraySerializer()) {
                @Override
                public synchronized Future<RecordMetadata> send(
                        ProducerRecord<byte[], byte[]> record, Callback callback) {
                    if (record.value().length == 0) {
                        callback.onCompletion(null, new RecordTooLargeException());
                        return new CompletableFuture<>();
                    }
                    calls.add(record.topic());
                    return super.send(record, callback);
                }

                @Override
                public synchronized void flush() {
                    calls.add("|");
                    if (hangingFlushes-- > 0) {
                        try {
                            new CountDownLatch(1).await();
                        } catch (InterruptedException e) {
                            throw new InterruptException(e);
                        }
                    }
                    super.flush();
                }

                // A topic's name is as long as its leader's id.
                @Override
                public List<PartitionInfo> partitionsFor(String topic) {
                    return List.of(new PartitionInfo(
                            topic, 0, new Node(topic.length(), "unused", 1), new Node[0], new Node[0]));
                }
            };
    private final List<ProducerRecord<byte[], byte[]>> written = new ArrayList<>();
    private final GuardedProducer guarded = new GuardedProducer(
            kafka,
            new BatchingSender(kafka, SendWindow.unlimited(), TopicCatalog.UNKNOWN, false),
            FailStop.onRequest(kafka),
            new BatchLimit(16_384, catalog),
            new PartitionGrouping(catalog, () -> maxBatches),
            Optional.of("offsets"),
            Optional.empty());
    private final Producer<byte[], byte[]> producer = guarded.proxy(() -> {});

    @Test
    void aTransactionSendsEachPartitionInOnePieceAndInOrder() {
        begin();
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            send("topic" + random.nextInt(25), random.nextInt(), 1);
        }

        producer.commitTransaction();

        assertThat(kafka.history())
                .isEqualTo(written.stream()
                        .collect(Collectors.groupingBy(
                                record -> record.topic() + "-"
                                        + BuiltInPartitioner.partitionForKey(record.key(), partitions),
                                LinkedHashMap::new,
                                Collectors.toList()))
                        .values()
                        .stream()
                        .flatMap(List::stream)
                        .toList());
    }

    @Test
    void aKeyKeepsItsOrderWhileThePartitionCountChanges() {
        Random random = new Random(2);
        for (int i = 0; i < 2000; i++) {
            if (i % 50 == 0) {
                partitions = List.of(3, 12, 17, Integer.MAX_VALUE).get(random.nextInt(4));
            }
            if (i % 70 == 0) {
                maxBatches = random.nextInt(1, 50);
            }
            send("events", random.nextInt(20), 1);
        }

        guarded.beforePoll();

        assertThat(kafka.history().stream().collect(Collectors.groupingBy(record -> record.key()[0])))
                .isEqualTo(written.stream().collect(Collectors.groupingBy(record -> record.key()[0])));
    }

    @Test
    void theNewTopicsOfAPollShareAMetadataRequestAndTheNextPollIsNotCollected() {
        GroupedSends sends = new GroupedSends(
                new PartitionGrouping(catalog, () -> 1000),
                new BrokerTurns(),
                Optional.empty(),
                topics -> calls.add(topics.toString()),
                kafka::send);

        for (char topic : "abcdefae".toCharArray()) {
            sends.send(new ProducerRecord<>(String.valueOf(topic), new byte[1], new byte[1]), (metadata, error) -> {});
        }
        sends.release();
        sends.send(new ProducerRecord<>("f", new byte[1], new byte[1]), (metadata, error) -> {});

        assertThat(calls).containsExactly("a", "b", "[c, d, e, f]", "c", "d", "e", "e", "f", "a", "f");
    }

    @Test
    void aTaskThatStopsPollingLeavesNothingUnsent() {
        send("events", 1, 1);

        guarded.releaseIfIdle();
        assertThat(kafka.history()).isEmpty();
        guarded.releaseIfIdle();

        assertThat(kafka.history()).isEqualTo(written);
    }

    @Test
    void largeRecordsDoNotAccumulate() {
        for (int i = 0; i < 10; i++) {
            send("events", i, 1_000_000);
        }

        assertThat(kafka.history()).hasSize(9);
    }

    @Test
    void noRecordOvertakesOneThatTheProducerRejected() {
        send("events", 1, 1);
        send("events", 1, 0);
        send("events", 1, 1);

        assertThatThrownBy(guarded::beforePoll).hasMessageContaining("RECORD_TOO_LARGE_FOR_KAFKA");
        assertThatThrownBy(() -> send("events", 1, 1)).isInstanceOf(DeliveryException.class);
        assertThat(kafka.history()).containsExactly(written.get(0));
    }

    @Test
    void neitherAnOffsetNorACommitPassesUnsentRecords() {
        begin();
        send("events", 1, 1);
        KafkaException failure = new KafkaException("interrupted");
        kafka.sendException = failure;
        assertThatThrownBy(guarded::beforePoll).hasCause(failure);
        kafka.sendException = null;

        assertThatThrownBy(() -> send("offsets", 1, 1)).hasCause(failure);
        assertThatThrownBy(producer::commitTransaction).hasCause(failure);
        assertThat(kafka.transactionCommitted()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "interceptor.classes, '', true",
        "batch.size, 16384, false",
        "errors.tolerance, ALL, false",
        "interceptor.classes, com.example.Tracing, false",
        "partitioner.ignore.keys, true, false",
        "partitioner.class, org.apache.kafka.clients.producer.RoundRobinPartitioner, false"
    })
    void groupsOnlyWhereThatIsNeededAndSafe(String setting, String value, boolean grouped) {
        partitions = 70;
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers",
                "unused:1",
                "key.serializer",
                ByteArraySerializer.class,
                "value.serializer",
                ByteArraySerializer.class,
                "batch.size",
                "262144"));
        settings.put(setting, value);
        PartitionGrouping grouping = PartitionGrouping.of(
                new ProducerConfig(settings), ConnectorSettings.of(Map.of(setting, value)), catalog, () -> 1);

        grouping.update("events");

        assertThat(grouping.isNeeded()).isEqualTo(grouped);
    }

    @ParameterizedTest
    @CsvSource({
        "3, 2, 5, a b | cc | similar offsets",
        "3, 2, 25, similar a cc b offsets",
        "3, 1, 5, similar a cc b offsets",
        "1, 2, 5, similar a cc b offsets"
    })
    void nearBrokersThatWouldCollideTakeTurns(int brokers, int version, long commitMillis, String expected) {
        partitions = 1;
        guarded.turns().cluster(brokers, version);
        guarded.turns().committed(commitMillis * 1_000_000);

        List.of("similar", "a", "cc", "b", "offsets").forEach(topic -> send(topic, 1, 1));

        assertThat(String.join(" ", calls)).isEqualTo(expected);
    }

    @Test
    @Timeout(30)
    void aSlowBrokerLosesItsTurnAndTheCommitStillFlushes() {
        begin();
        partitions = 1;
        hangingFlushes = 2;
        guarded.turns().cluster(3, 2);
        guarded.turns().committed(1);

        List.of("a", "cc", "offsets").forEach(topic -> send(topic, 1, 1));
        assertThat(String.join(" ", calls)).isEqualTo("a | cc | offsets");
        producer.commitTransaction();

        // The mock's commit flushes too.
        assertThat(calls).endsWith("offsets", "|", "|");
        assertThat(kafka.history()).isEqualTo(written);
    }

    @Test
    void aTransactionThatOutgrowsTurnsKeepsItsOrder() {
        partitions = 1;
        guarded.turns().cluster(3, 2);
        guarded.turns().committed(1);

        for (int i = 0; i < 1000; i++) {
            send("events", i, 1);
        }

        assertThat(kafka.history()).isEqualTo(written);
    }

    @Test
    void theProducerIsFlushedBeforeItRunsOutOfBatches() {
        maxBatches = 2;

        List.of("a", "b", "c", "a", "d", "e", "offsets").forEach(topic -> send(topic, 1, 1));

        assertThat(String.join(" ", calls)).isEqualTo("a a b | c d | e offsets");
    }

    private void begin() {
        producer.initTransactions();
        producer.beginTransaction();
    }

    private void send(String topic, int key, int bytes) {
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, new byte[] {(byte) key}, new byte[bytes]);
        written.add(record);
        producer.send(record, (metadata, error) -> {});
    }
}
