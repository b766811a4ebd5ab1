package io.outboxcdc.router.internal.connector.delivery;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class StallDetectorTest {

    private static final int A_MINUTE = 12;

    private final PendingWrites pending = new PendingWrites();
    private TopicHealth health = new TopicHealth(Set.of(), true);
    private final StallDetector detector = new StallDetector(pending, topics -> health);

    @Test
    void namesTheMissingTopicAndNotThoseThatWaitWithIt() {
        pending.start("deleted");
        pending.start("innocent");
        health = new TopicHealth(Set.of("deleted"), true);

        assertThat(check(A_MINUTE).orElseThrow()).hasMessageContaining("[deleted]");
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
