package io.outboxcdc.operations.doctor;

import io.outboxcdc.pipeline.Problem;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;

class ReceiveBufferTest {

    @ParameterizedTest
    @CsvSource({"102400, 0, 0", "102400, 2, 0", "102400, 20, 1", "1048576, 20, 0", "1048576, 100, 1", "-1, 100, 0"})
    void isNamedOnlyWhereItLimitsADrain(long bytes, long roundTripMillis, int notes) {
        assertThat(ReceiveBuffer.evaluate(bytes, Duration.ofMillis(roundTripMillis)).stream())
                .hasSize(notes)
                .allMatch(finding -> finding.code().equals("socket.receive.buffer.bytes"))
                .noneMatch(Problem::blocksDeployment);
    }
}
