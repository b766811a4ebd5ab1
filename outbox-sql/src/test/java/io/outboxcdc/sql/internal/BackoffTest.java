package io.outboxcdc.sql.internal;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;

class BackoffTest {

    @ParameterizedTest
    @CsvSource({"0,100", "1,100", "2,200", "4,800", "5,1000", "65,1000", "2147483647,1000"})
    void theDelayDoublesUpToTheMaximum(int failures, long millis) {
        Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(1));

        assertThat(backoff.delay(failures)).hasMillis(millis);
        assertThat(backoff.jitteredMillis(failures)).isBetween(millis, millis * 5 / 4);
    }
}
