package io.outboxcdc.relay.shard;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;

import static org.assertj.core.api.Assertions.assertThat;

class LagTest {

    @ParameterizedTest
    @CsvSource({"0, 10, 0", "7, 10, 7", "0, 11, 11", "7, 30, 37", "7, -30, 7"})
    void theLagGrowsOnceItsMeasurementIsOverdue(long measured, long secondsSince, long reported) {
        Lag lag = new Lag(Duration.ofSeconds(measured), Instant.EPOCH);

        assertThat(lag.seconds(Instant.ofEpochSecond(secondsSince), Duration.ofSeconds(10)))
                .isEqualTo(reported);
    }
}
