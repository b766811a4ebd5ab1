package io.outboxcdc.router.internal.connector.stream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;

class StallTimerTest {

    @ParameterizedTest
    @CsvSource({
        // seconds between reads, seconds between acknowledgements, first second of a stall
        "1000, 1000, 5",
        "1000, 4, 60",
        "4, 1000, -1",
        "50, 4, -1"
    })
    void slowProgressIsNoStall(int perRead, int perAcknowledgement, int stalledAt) {
        StallTimer timer = new StallTimer();

        assertThat(IntStream.range(0, 200)
                        .filter(second -> timer.hasStalled(second / perRead, second / perAcknowledgement))
                        .findFirst()
                        .orElse(-1))
                .isEqualTo(stalledAt);
    }
}
