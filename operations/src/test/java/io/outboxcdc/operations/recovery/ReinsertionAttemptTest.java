package io.outboxcdc.operations.recovery;

import io.outboxcdc.sql.internal.task.Lsn;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class ReinsertionAttemptTest {
    @ParameterizedTest
    @CsvSource({
        "1000, 1200, 1000, true",
        "1000, 600, 1000, true",
        "1000, 1200, 2000, false",
        "1000, 1200, -1, false",
        "1000, 10, 1000, false",
        "-1, 1200, 1000, false"
    })
    void anAttemptThatLostItsSlotIsRepeatedOnlyUnderAnotherLimit(
            long limit, long written, long currentLimit, boolean refused) {
        ReinsertionAttempt attempt = new ReinsertionAttempt(limit, new Lsn(5), new Lsn(5 + written));

        assertThat(attempt.refusal(currentLimit).isPresent()).isEqualTo(refused);
    }
}
