package io.outboxcdc.router.internal.connector.delivery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.router.internal.connector.acks.AcksLabel;
import io.outboxcdc.router.internal.connector.acks.IdleAcks;
import io.outboxcdc.router.internal.connector.acks.Logs;
import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.router.internal.connector.acks.TopicMarks;
import io.outboxcdc.router.internal.connector.continuity.KafkaEvidence;
import io.outboxcdc.router.internal.kafka.BatchingSender;
import io.outboxcdc.router.internal.kafka.SendWindow;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.sql.internal.task.AcksEntry;
import io.outboxcdc.sql.internal.task.OffsetKey;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Acts as a Kafka with one partition per topic, which acknowledges only at a flush. */
class TransactionAcksTest extends MockProducer<byte[], byte[]> implements Logs {

    private final Map<String, Long> logEnds = new HashMap<>();
    private final Map<String, Long> ownEnds = new HashMap<>();
    private final Set<String> inTransaction = new HashSet<>();
    private final List<Runnable> unacknowledged = new ArrayList<>();
    private final List<byte[]> offsets = new ArrayList<>();
    private final LossDetector detector = new LossDetector(this);
    private final GuardedProducer guarded = new GuardedProducer(
            this,
            new BatchingSender(this, SendWindow.unlimited(), TopicCatalog.UNKNOWN, false),
            FailStop.onRequest(this),
            new BatchLimit(16_384, TopicCatalog.UNKNOWN),
            PartitionGrouping.never(),
            Optional.of("offsets"),
            Optional.of(detector));
    private final Producer<byte[], byte[]> producer = guarded.proxy(() -> {});

    @BeforeEach
    void start() {
        writeReceipt();
    }

    @Test
    void receiptAndOffsetTogetherEndAtEveryCommitMarker() throws IOException {
        Random random = new Random(1);
        for (int round = 0; round < 500; round++) {
            if (random.nextInt(4) == 0) {
                // Another producer writes.
                logEnds.merge("t" + random.nextInt(30), 3L, Long::sum);
            }
            if (random.nextInt(20) == 0) {
                writeReceipt();
            }
            String label = commit(random.ints(1 + random.nextInt(9), 0, 30)
                    .mapToObj(n -> "t" + n)
                    .toArray(String[]::new));

            Map<String, Long> known = new HashMap<>();
            AcksLabel.merge(detector.label().receipt(), label)
                    .forEach((topic, marks) ->
                            known.put(topic, marks.partitions().get(0).reached()));
            assertThat(known).isEqualTo(ownEnds);
        }
    }

    @Test
    void theOnlyProducerOfItsPartitionsWritesOneOffsetPerTransaction() throws IOException {
        commit("a", "b");
        offsets.clear();

        commit("a", "a", "b");
        writeReceipt();

        assertThat(commit("heartbeat")).isEmpty();
        assertThat(commit("b")).isEqualTo("b id 0:6");
        assertThat(offsets).hasSize(3);
    }

    @Test
    void aLabelOfARecreatedTopicOrInAnotherFormatIsIgnored() throws IOException {
        commit("a");
        Map<String, TopicMarks> receipt = detector.marks();

        assertThat(AcksLabel.merge(receipt, "a other 0:99")).isEqualTo(receipt);
        assertThat(AcksLabel.merge(receipt, "a id 0:x,?")).isEqualTo(receipt);
    }

    /** Connect stores the entry some transactions after it was submitted, and the task can crash after any of them. */
    @Test
    void withoutAReceiptTheEntryAndTheOffsetTogetherEndAtEveryCommitMarker() throws IOException {
        DelayedEntry entry = new DelayedEntry();
        IdleAcks idle = new IdleAcks(detector, topic -> true, entry, Clock.systemUTC());
        Random random = new Random(1);
        String label = "";
        for (int round = 0; round < 1000; round++) {
            label = commit("t" + random.nextInt(round < 900 ? 200 : 2));
            switch (random.nextInt(6)) {
                case 0 -> entry.stored = entry.submitted;
                case 1 -> detector.check();
                default -> idle.refresh();
            }

            Map<String, Long> known = new HashMap<>();
            AcksLabel.merge(Map.of(), OffsetKey.ACKS.text(entry.resolve(label)))
                    .forEach((topic, marks) ->
                            known.put(topic, marks.partitions().get(0).reached()));
            assertThat(known).isEqualTo(ownEnds);
        }

        assertThat(label).hasSizeLessThan(300);
        assertThat(KafkaEvidence.keepsAcknowledged(this, Optional.empty(), entry.resolve(label)))
                .isTrue();
        assertThat(KafkaEvidence.keepsAcknowledged(this, Optional.empty(), new DelayedEntry().resolve(label)))
                .as("without the entry")
                .isFalse();
    }

    @Test
    void fewIdlePartitionsNeedNoEntryAndAStoppedStreamWritesNone() throws IOException {
        DelayedEntry entry = new DelayedEntry();
        IdleAcks idle = new IdleAcks(detector, topic -> true, entry, Clock.systemUTC());
        for (int topics : List.of(10, 100)) {
            commit(IntStream.range(0, topics).mapToObj(n -> "t" + n).toArray(String[]::new));
            idle.refresh();
            idle.refresh();

            assertThat(entry.submitted).isEqualTo(AcksEntry.NONE);
            idle.stop();
        }
    }

    @Test
    void theEntryCountsNeitherForARecreatedTopicNorWithoutAReference() {
        DelayedEntry entry = new DelayedEntry();
        entry.stored = new AcksEntry(1, "a old 0:90 1:90");

        for (String label : List.of("+1,a new 0:5", "a old 0:5")) {
            assertThat(AcksLabel.merge(Map.of(), OffsetKey.ACKS.text(entry.resolve(label)))
                            .get("a")
                            .partitions())
                    .isEqualTo(Map.of(0, new TopicMarks.Mark(5, 0, -1)));
        }
    }

    private static final class DelayedEntry implements IdleAcks.Store {
        private AcksEntry submitted = AcksEntry.NONE;
        private AcksEntry stored = AcksEntry.NONE;

        @Override
        public void write(AcksEntry entry) {
            submitted = entry;
        }

        @Override
        public AcksEntry read() {
            return stored;
        }

        Map<String, Object> resolve(String label) {
            return AcksEntry.resolve(Map.of(OffsetKey.ACKS.key, label), stored::toOffset);
        }
    }

    private void writeReceipt() {
        detector.check();
        detector.labelWith(new AcksLabel(topic -> !topic.equals("heartbeat"), detector.marks()));
    }

    /** Returns the label of the stored offset. */
    @SuppressWarnings("FutureReturnValueIgnored") // the commit flushes
    private String commit(String... topics) throws IOException {
        for (String topic : topics) {
            producer.send(new ProducerRecord<>(topic, new byte[1]), (metadata, error) -> {});
        }
        producer.send(new ProducerRecord<>("offsets", "{\"lsn\":7}".getBytes(UTF_8)), (metadata, error) -> {});
        producer.commitTransaction();
        JsonNode stored = new ObjectMapper().readTree(offsets.get(offsets.size() - 1));
        assertThat(stored.path("lsn").asInt()).isEqualTo(7);
        return stored.path(OffsetKey.ACKS.key).asText();
    }

    @Override
    public synchronized Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
        if (record.topic().equals("offsets")) {
            offsets.add(record.value());
        } else {
            inTransaction.add(record.topic());
        }
        RecordMetadata metadata = new RecordMetadata(
                new TopicPartition(record.topic(), 0), logEnds.merge(record.topic(), 1L, Long::sum) - 1, 0, 0, 0, 0);
        unacknowledged.add(() -> callback.onCompletion(metadata, null));
        return CompletableFuture.completedFuture(metadata);
    }

    @Override
    public synchronized void flush() {
        unacknowledged.forEach(Runnable::run);
        unacknowledged.clear();
    }

    @Override
    public void commitTransaction() {
        assertThat(unacknowledged).isEmpty();
        inTransaction.forEach(topic -> ownEnds.put(topic, logEnds.merge(topic, 1L, Long::sum)));
        inTransaction.clear();
    }

    @Override
    public Optional<String> clusterId(Duration timeout) {
        return Optional.of("cluster");
    }

    @Override
    public Map<String, Optional<String>> topicIds(Set<String> topics, Duration timeout) {
        return topics.stream().collect(Collectors.toMap(topic -> topic, topic -> Optional.of("id")));
    }

    @Override
    public Map<TopicPartition, End> ends(Set<TopicPartition> partitions, Duration timeout) {
        return partitions.stream()
                .collect(Collectors.toMap(each -> each, each -> new End(logEnds.get(each.topic()), 0)));
    }

    @Override
    public Map<TopicPartition, Long> confirmedEnds(Set<TopicPartition> partitions, Duration timeout) {
        return Map.of();
    }

    @Override
    public Optional<Long> start(TopicPartition partition, Duration timeout) {
        return Optional.of(0L);
    }

    @Override
    public Map<TopicPartition, Long> surviving(Map<TopicPartition, End> earlier, Duration timeout) {
        throw new AssertionError("No leader has changed.");
    }
}
