package io.outboxcdc.demo.run;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

/** The demo reports a stall once, and only while events are pending. */
class DeliveryWatchTest {

    private static final long PATIENCE = DeliveryWatch.PATIENCE.toNanos();
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final List<String> told = new ArrayList<>();
    private final DeliveryWatch watch = new DeliveryWatch(() -> "Look there.", told::add, 0);

    @Test
    void nothingIsExpectedWhileNothingIsOnItsWay() {
        assertThat(watch.isSilent(0, 0, 5 * PATIENCE)).isFalse();

        assertThat(watch.isSilent(1, 0, 5 * PATIENCE + SECOND)).isFalse();
        assertThat(watch.isSilent(1, 0, 6 * PATIENCE + SECOND)).isTrue();
    }

    @Test
    void anArrivalResetsTheWait() {
        assertThat(watch.isSilent(3, PATIENCE, PATIENCE + SECOND)).isFalse();
    }

    @Test
    void aStallIsReportedOnceWithAdviceAndOnceWhenItEnds() {
        for (long now = PATIENCE; now < PATIENCE + 5 * SECOND; now += SECOND) {
            watch.isSilent(7, 0, now);
            watch.tell(7);
        }
        watch.isSilent(7, PATIENCE + 5 * SECOND, PATIENCE + 6 * SECOND);
        watch.tell(7);

        assertThat(told)
                .containsExactly(
                        "Nothing has arrived for 60 s; 7 events are pending. Look there.", "Delivery has resumed.");
    }
}
