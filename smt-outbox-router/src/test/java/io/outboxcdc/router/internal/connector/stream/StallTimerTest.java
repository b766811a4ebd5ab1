package io.outboxcdc.router.internal.connector.stream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;

class StallTimerTest {

    @ParameterizedTest
    @CsvSource({
        // seconds between reads, acknowledgements and the server's answers; its answer; first second of a stall
        "1000, 1000, 3, false, 30",
        "1000, 25, 3, false, -1",
        "1000, 4, 1000, false, 40",
        "1000, 4, 3, true, 6",
        "1000, 4, 1000, true, 40",
        "4, 1000, 3, true, -1",
        "25, 1000, 1000, false, -1"
    })
    void slowProgressIsNoStallUnlessTheServerWaits(
            int perRead, int perAcknowledgement, int perAnswer, boolean waits, int stalledAt) {
        StallTimer timer = new StallTimer();

        assertThat(IntStream.range(0, 200)
                        .filter(second -> {
                            if (second % perAnswer == 0) {
                                timer.setServerWaits(waits);
                            }
                            return timer.tick(second / perRead, second / perAcknowledgement);
                        })
                        .findFirst()
                        .orElse(-1))
                .isEqualTo(stalledAt);
    }
}
