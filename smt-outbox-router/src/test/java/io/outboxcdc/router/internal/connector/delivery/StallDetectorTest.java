package io.outboxcdc.router.internal.connector.delivery;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class StallDetectorTest {

    private static final int A_MINUTE = 12;

    private final PendingWrites pending = new PendingWrites();
    private TopicHealth health = new TopicHealth(Set.of(), true);
    private Duration throttle = Duration.ZERO;
    private final StallDetector detector = new StallDetector(pending, topics -> health, () -> throttle, "heartbeats");

    @Test
    void namesTheMissingTopicAndNotThoseThatWaitWithIt() {
        pending.start("deleted");
        pending.start("innocent");
        health = new TopicHealth(Set.of("deleted"), true);

        assertThat(check(A_MINUTE).orElseThrow()).hasMessageContaining("[deleted]");
    }

    @Test
    void waitsTwoMinutesForTheBrokersToLearnOfATopicThatTheTaskHasCreated() {
        pending.created("new");
        pending.start("new");
        health = new TopicHealth(Set.of("new"), true);

        assertThat(check(2 * A_MINUTE)).isEmpty();
        assertThat(check(A_MINUTE).orElseThrow()).hasMessageStartingWith("TOPIC_MISSING:");
    }

    @Test
    void aTopicThatTheTaskHasCreatedAndWrittenIsSoonReportedWhenItIsDeleted() {
        pending.created("deleted");
        pending.start("deleted").finish();
        pending.start("deleted");
        health = new TopicHealth(Set.of("deleted"), true);

        assertThat(check(4).orElseThrow()).hasMessageStartingWith("TOPIC_MISSING:");
    }

    @ParameterizedTest
    @CsvSource({
        "heartbeats, false, false, false",
        "heartbeats, true, false, false",
        "order, false, false, true",
        "order, true, true, false",
        "heartbeats order, true, true, false"
    })
    void advisesARecoveryOnlyForAMissingTopicThatHadEvents(
            String topics, boolean written, boolean recover, boolean mayHaveHadEvents) {
        Set<String> missing = Set.of(topics.split(" "));
        if (written) {
            missing.forEach(topic -> pending.start(topic).finish());
        }
        missing.forEach(pending::start);
        health = new TopicHealth(missing, true);

        String message = String.valueOf(check(A_MINUTE).orElseThrow().getMessage());

        assertThat(message).startsWith("TOPIC_MISSING:");
        assertThat(message.contains("slot recover")).as(message).isEqualTo(recover);
        assertThat(message.contains("recover-and-fail-over.md#recover-a-slot"))
                .as(message)
                .isEqualTo(mayHaveHadEvents);
    }

    @ParameterizedTest
    @CsvSource({
        "tasks.max, 1, __debezium-heartbeat.shop",
        "topic.heartbeat.prefix, beats, beats.shop",
        "topic.delimiter, -, __debezium-heartbeat-shop",
        "topic.heartbeat.name, beats, beats"
    })
    void theHeartbeatTopicFollowsDebeziumsSettings(String setting, String value, String topic) {
        assertThat(StallDetector.heartbeatTopic(Map.of("topic.prefix", "shop", setting, value)))
                .isEqualTo(topic);
    }

    @ParameterizedTest
    @CsvSource({"true, true, false", "true, false, true", "false, true, true"})
    void aTopicMayWaitWhileAQuotaLetsOthersThrough(boolean quota, boolean othersProgress, boolean fails) {
        throttle = Duration.ofMillis(quota ? 1 : 0);
        pending.start("waiting");

        boolean failed = false;
        for (int i = 0; i < A_MINUTE; i++) {
            if (othersProgress) {
                pending.start("other").finish();
            }
            failed |= detector.check().isPresent();
        }

        assertThat(failed).isEqualTo(fails);
    }

    @Test
    void thePauseThatAQuotaImposesIsNoStall() {
        pending.start("order");
        pending.start("order").finish();
        throttle = Duration.ofMinutes(3);
        assertThat(check(1)).isEmpty();
        // The producer's metric forgets the pause before it ends.
        throttle = Duration.ZERO;

        assertThat(check(3 * A_MINUTE)).isEmpty();
        assertThat(check(A_MINUTE).orElseThrow()).hasMessageStartingWith("TOPIC_STALLED:");
    }

    @Test
    void anAnswerOnAnotherConnectionDoesNotEndAPause() {
        pending.start("order");
        pending.start("order").finish();
        throttle = Duration.ofMinutes(3);
        assertThat(check(1)).isEmpty();
        throttle = Duration.ZERO;
        pending.start("other").finish();

        assertThat(check(3 * A_MINUTE)).isEmpty();
        assertThat(check(A_MINUTE).orElseThrow()).hasMessageStartingWith("TOPIC_STALLED:");
    }

    @Test
    void namesAnAvailableTopicThatAcknowledgesNothing() {
        pending.start("recreated");
        pending.start("idle").finish();

        assertThat(check(A_MINUTE).orElseThrow()).hasMessageContaining("[recreated]");
    }

    @Test
    void waitsOutAnOutageAndGivesTheProducerTimeAfterIt() {
        pending.start("order");
        TopicHealth available = health;
        assertThat(check(A_MINUTE / 2)).isEmpty();
        health = TopicHealth.OUTAGE;
        assertThat(check(10 * A_MINUTE)).isEmpty();

        health = available;

        assertThat(check(A_MINUTE / 2)).isEmpty();
    }

    @Test
    void slowProgressIsNotAStall() {
        pending.start("order");

        for (int round = 0; round < 10; round++) {
            assertThat(check(A_MINUTE / 2)).isEmpty();
            pending.start("order").finish();
        }
    }

    private Optional<DeliveryException> check(int times) {
        return Stream.generate(detector::check)
                .limit(times)
                .flatMap(Optional::stream)
                .findFirst();
    }
}
