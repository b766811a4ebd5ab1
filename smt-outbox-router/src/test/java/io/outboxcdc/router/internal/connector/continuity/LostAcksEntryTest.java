package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.acks.AcksLabel;
import io.outboxcdc.router.internal.connector.acks.IdleAcks;
import io.outboxcdc.router.internal.connector.acks.Logs;
import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.sql.internal.task.AcksEntry;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.GapRule.Kafka;
import io.outboxcdc.sql.internal.task.OffsetKey;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;

/** Acts as a Kafka with one topic, and as a worker that stores the offset and the entry separately. */
class LostAcksEntryTest implements Logs, IdleAcks.Store {

    private static final String TOPIC = "wide";

    private final long[] ends = new long[72];
    private Map<String, Object> offset = Map.of();
    private AcksEntry stored = AcksEntry.NONE;
    private Optional<AcksEntry> submitted = Optional.empty();
    private LossDetector detector = new LossDetector(this);
    private IdleAcks idle = new IdleAcks(detector, topic -> true, this, Clock.systemUTC());
    private long sends;

    @BeforeEach
    void start() {
        restart(1_000);
    }

    @ParameterizedTest
    @CsvSource({
        "+7, 7, UNPROVEN, true",
        "+7, 8, UNPROVEN, true",
        "+7, 6, LOST, false",
        "+7, 0, LOST, false",
        "+7, , LOST, false",
        "'+7,wide id 1:0', 6, LOST, false",
        "+, 0, UNPROVEN, true",
        "+, 7, UNPROVEN, true",
        "+, , UNPROVEN, false",
        "wide id 1:0, , UNPROVEN, true"
    })
    void theTaskAndARecoveryAcceptOnlyTheNamedEntryOrALaterOne(String acks, Long entry, Kafka found, boolean intact) {
        offset = Map.of(OffsetKey.ACKS.key, acks);
        stored = entry == null ? AcksEntry.NONE : new AcksEntry(entry, "wide id 0:0");

        assertThat(restart(0)).isEqualTo(found);
        assertThat(KafkaEvidence.keepsAcknowledged(this, Optional.empty(), resolved()))
                .isEqualTo(intact);
    }

    @ParameterizedTest
    @CsvSource({"false, 1000", "false, 0", "true, 5000"})
    void eventsThatAreLostWithTheirEntryAreNoticed(boolean offsetsDeleted, long clockAtRestart) {
        publishUntilIdle();
        publishUntilIdle();
        long[] earlierEnds = ends.clone();
        AcksEntry earlier = stored;
        if (offsetsDeleted) {
            offset = Map.of();
            stored = AcksEntry.NONE;
        }
        restart(clockAtRestart);
        publishUntilIdle();

        System.arraycopy(earlierEnds, 0, ends, 0, ends.length);
        stored = earlier;

        assertThat(restart(9_000)).isEqualTo(Kafka.LOST);
    }

    @Test
    void aRunningTaskReplacesAnEntryThatAFrozenWorkerHasOverwritten() {
        publishUntilIdle();
        AcksEntry earlier = stored;
        publishUntilIdle();

        stored = earlier;
        idle.refresh();
        storeOffset();

        assertThat(AcksEntry.isNeededBy(offset)).isFalse();
        awaitIdle();
        assertThat(restart(0)).isEqualTo(Kafka.UNPROVEN);
        assertThat(detector.marks().get(TOPIC).partitions()).hasSize(ends.length);
    }

    @Test
    void noCrashBetweenTheTwoWritesLooksLikeALoss() {
        Random random = new Random(1);
        Set<Integer> seen = new HashSet<>();
        for (int step = 0; step < 20_000; step++) {
            switch (random.nextInt(20)) {
                case 0 -> {
                    if (AcksEntry.isNeededBy(offset)) {
                        seen.add(OffsetKey.ACKS.text(offset).split(",", -1)[0].equals(stored.reference()) ? 0 : 1);
                    }
                    assertThat(restart(random.nextInt(2_000))).isEqualTo(Kafka.UNPROVEN);
                }
                case 1, 2, 3 -> publishToEveryPartition();
                case 4, 5, 6, 7 -> storeOffset();
                case 8, 9, 10 -> storeEntry();
                default -> idle.refresh();
            }
        }

        assertThat(seen).as("starts with the named entry, and with a later one").hasSize(2);
    }

    private Kafka restart(long clockMillis) {
        submitted = Optional.empty();
        detector = new LossDetector(this);
        Kafka found = KafkaEvidence.read(Optional.of(detector), Optional.empty(), new ConnectorOffset(resolved()))
                .kafka();
        detector.labelWith(new AcksLabel(topic -> true, Map.of()));
        idle = new IdleAcks(
                detector, topic -> true, this, Clock.fixed(Instant.ofEpochMilli(clockMillis), ZoneOffset.UTC));
        return found;
    }

    private Map<String, Object> resolved() {
        return AcksEntry.resolve(offset, () -> stored.equals(AcksEntry.NONE) ? Map.of() : stored.toOffset());
    }

    private void publishUntilIdle() {
        publishToEveryPartition();
        awaitIdle();
    }

    private void awaitIdle() {
        for (int round = 0; round < 4; round++) {
            idle.refresh();
            storeEntry();
            storeOffset();
        }
        assertThat(OffsetKey.ACKS.text(offset)).isEqualTo(stored.reference());
    }

    private void publishToEveryPartition() {
        for (int partition = 0; partition < ends.length; partition++) {
            detector.acknowledged(
                    ++sends, new RecordMetadata(new TopicPartition(TOPIC, partition), ends[partition]++, 0, 0, 0, 0));
        }
        detector.throwIfLost();
    }

    private void storeOffset() {
        offset = Map.of(OffsetKey.ACKS.key, detector.label().text(detector.ends(false)));
    }

    private void storeEntry() {
        stored = submitted.orElse(stored);
        submitted = Optional.empty();
    }

    @Override
    public void write(AcksEntry entry) {
        submitted = Optional.of(entry);
    }

    @Override
    public AcksEntry read() {
        return stored;
    }

    @Override
    public Optional<String> clusterId(Duration timeout) {
        return Optional.of("cluster");
    }

    @Override
    public Map<String, Optional<String>> topicIds(Set<String> topics, Duration timeout) {
        return Map.of(TOPIC, Optional.of("id"));
    }

    @Override
    public Map<TopicPartition, End> ends(Set<TopicPartition> partitions, Duration timeout) {
        return partitions.stream().collect(Collectors.toMap(each -> each, each -> new End(ends[each.partition()], 0)));
    }

    @Override
    public Map<TopicPartition, Long> confirmedEnds(Set<TopicPartition> partitions, Duration timeout) {
        return partitions.stream().collect(Collectors.toMap(each -> each, each -> ends[each.partition()]));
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
