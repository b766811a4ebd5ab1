package io.outboxcdc.client.inbox;

import org.junit.jupiter.api.Test;

import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class RetryPolicyTest {

    private static final RetryPolicy FOREVER =
            RetryPolicy.forever().withDelays(Duration.ofMillis(100), Duration.ofSeconds(10));

    @Test
    void delaysDoubleUpToTheLongestAndAQuarterMoreAtRandom() {
        for (int round = 0; round < 100; round++) {
            assertThat(FOREVER.delayMillis(0)).isZero();
            assertThat(FOREVER.delayMillis(1)).isBetween(100L, 125L);
            assertThat(FOREVER.delayMillis(2)).isBetween(200L, 250L);
            assertThat(FOREVER.delayMillis(8)).isBetween(10_000L, 12_500L);
            assertThat(FOREVER.delayMillis(Integer.MAX_VALUE)).isBetween(10_000L, 12_500L);
        }
    }

    @Test
    void withoutAnEndNothingIsEverGivenUp() {
        assertThat(FOREVER.parks(1_000_000)).isFalse();
        assertThat(FOREVER.sendsDeadLetter(1_000_000)).isFalse();
    }

    @Test
    void atTheEndAMessageIsParkedOrGivenUpNeverBoth() {
        RetryPolicy parks = FOREVER.parkAfter(3);
        RetryPolicy sendsDeadLetter = FOREVER.deadLetterAfter(3, "dead");

        assertThat(parks.parks(2)).isFalse();
        assertThat(parks.parks(3)).isTrue();
        assertThat(parks.sendsDeadLetter(3)).isFalse();
        assertThat(sendsDeadLetter.sendsDeadLetter(2)).isFalse();
        assertThat(sendsDeadLetter.sendsDeadLetter(3)).isTrue();
        assertThat(sendsDeadLetter.parks(3)).isFalse();
    }

    @Test
    void invalidPoliciesAreRefused() {
        assertThatThrownBy(() -> FOREVER.withDelays(Duration.ZERO, Duration.ofSeconds(1)))
                .hasMessageContaining("The initial delay must be at least 1 ms");
        assertThatThrownBy(() -> FOREVER.withDelays(Duration.ofSeconds(2), Duration.ofSeconds(1)))
                .hasMessageContaining("must not exceed the maximum");
        assertThatThrownBy(() -> FOREVER.parkAfter(0)).hasMessageContaining("it must be at least 1.");
    }
}
