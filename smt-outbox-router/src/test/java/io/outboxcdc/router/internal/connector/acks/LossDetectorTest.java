package io.outboxcdc.router.internal.connector.acks;

import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

class LossDetectorTest implements Logs {

    private static final TopicPartition PARTITION = new TopicPartition("events", 7);

    private final LossDetector detector = new LossDetector(this);
    /** The last answer repeats. */
    private Deque<End> answers = new ArrayDeque<>();

    private Optional<String> topicId = Optional.of("first");
    private long truncatedTo = Long.MAX_VALUE;
    /** Empty if the current leader is the broker that answers. */
    private Optional<Map<TopicPartition, Long>> currentLeader = Optional.empty();

    private long logStart;

    @BeforeEach
    void acknowledgeAndCommitOffsetNine() {
        acknowledge(2, 9);
        check(new End(11, 1));
    }

    @Test
    void aReusedOffsetIsALossEvenIfThePartitionHasGrownAgain() {
        acknowledge(3, 9);

        assertThat(detector.loss()).get().asString().contains("events-7");
    }

    @Test
    void aLateAcknowledgementOfAnEarlierRecordIsNotALoss() {
        acknowledge(1, 8);
        acknowledge(3, -1);

        assertThat(detector.loss()).isEmpty();
    }

    @Test
    void aLostCommitMarkerIsALoss() {
        check(new End(10, 1));

        assertThat(detector.loss()).isPresent();
    }

    @Test
    void oneStaleAnswerAndACleanElectionAreNoLoss() {
        assertThat(check(new End(5, 0), new End(11, 2))).isTrue();

        assertThat(detector.loss()).isEmpty();
    }

    @Test
    void aFormerLeaderThatKeepsAnsweringIsNotALoss() {
        acknowledge(3, 11);
        currentLeader = Optional.of(Map.of(PARTITION, 13L));

        assertThat(check(new End(11, 1))).isFalse();

        assertThat(detector.loss()).isEmpty();
    }

    @Test
    void aLossCountsOnceTheInSyncReplicasConfirmIt() {
        currentLeader = Optional.of(Map.of());
        assertThat(check(new End(5, 2))).isFalse();
        assertThat(detector.loss()).isEmpty();

        currentLeader = Optional.empty();
        assertThat(check(new End(5, 2))).isTrue();
        assertThat(detector.loss()).isPresent();
    }

    @Test
    void aSuccessorDisprovesTheVerdictOfAStaleLeader() {
        acknowledge(3, 11);
        check(new End(11, 1));

        assertThat(isDisprovedBy(new End(13, 1))).isFalse();
        assertThat(isDisprovedBy(new End(11, 2))).isFalse();
        assertThat(isDisprovedBy(new End(13, 2))).isTrue();
    }

    @Test
    void afterAnElectionOnlyTheOriginalRecordsDisproveALoss() {
        check(new End(5, 2));

        truncatedTo = 5;
        assertThat(isDisprovedBy(new End(500, 3))).as("refilled").isFalse();
        truncatedTo = 400;
        logStart = 400;
        assertThat(isDisprovedBy(new End(500, 3))).as("refilled and expired").isFalse();
        logStart = 0;
        assertThat(isDisprovedBy(new End(500, 3))).isTrue();
    }

    @Test
    void nothingDisprovesALossOnceAnOffsetWasReused() {
        check(new End(5, 1));
        acknowledge(3, 5);

        assertThat(isDisprovedBy(new End(500, 3))).isFalse();
    }

    @Test
    void anUnavailablePartitionIsUndecided() {
        assertThat(check()).isFalse();

        assertThat(detector.loss()).isEmpty();
    }

    @Test
    void aRecreatedTopicStartsOver() {
        topicId = Optional.of("second");
        acknowledge(3, 0);

        assertThat(detector.loss()).isEmpty();
        assertThat(detector.sawDeletedTopic()).isTrue();
    }

    @Test
    void aSuccessorFindsARefilledTruncationFromTheStoredMarks() {
        LossDetector successor = new LossDetector(this);
        successor.adopt(
                Map.of("events", TopicMarks.parse(detector.marks().get("events").text())));
        answers = new ArrayDeque<>(List.of(new End(500, 2)));
        truncatedTo = 4;

        successor.check();

        assertThat(successor.loss()).isPresent();
    }

    private boolean isDisprovedBy(End now) {
        assertThat(detector.loss()).isPresent();
        answers = new ArrayDeque<>(List.of(now));
        return new LossDetector(this).disproves(detector.shortfalls());
    }

    private void acknowledge(long sequence, long offset) {
        detector.acknowledged(sequence, new RecordMetadata(PARTITION, offset, 0, 0, 0, 0));
    }

    private boolean check(End... ends) {
        answers = new ArrayDeque<>(List.of(ends));
        return detector.check();
    }

    @Override
    public Optional<String> clusterId(Duration timeout) {
        return Optional.of("cluster");
    }

    @Override
    public Map<String, Optional<String>> topicIds(Set<String> topics, Duration timeout) {
        return Map.of(PARTITION.topic(), topicId);
    }

    @Override
    public Map<TopicPartition, End> ends(Set<TopicPartition> partitions, Duration timeout) {
        return answers.isEmpty()
                ? Map.of()
                : Map.of(PARTITION, answers.size() > 1 ? answers.remove() : answers.element());
    }

    @Override
    public Map<TopicPartition, Long> confirmedEnds(Set<TopicPartition> partitions, Duration timeout) {
        return partitions.isEmpty()
                ? Map.of()
                : currentLeader.orElseGet(
                        () -> Map.of(PARTITION, answers.element().offset()));
    }

    @Override
    public Optional<Long> start(TopicPartition partition, Duration timeout) {
        return Optional.of(logStart);
    }

    @Override
    public Map<TopicPartition, Long> surviving(Map<TopicPartition, End> earlier, Duration timeout) {
        return Map.of(PARTITION, Math.min(truncatedTo, earlier.get(PARTITION).offset()));
    }
}
