package io.outboxcdc.router.internal.connector.tuning;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;

class TransactionPauseTest {

    private final TransactionPause pause = new TransactionPause();

    @ParameterizedTest
    @CsvSource({"0, 3", "2, 3", "7, 7", "20, 20", "60000, 20"})
    void thePauseSettlesAtTheCostOfATransactionWithinItsBounds(long costMillis, long pauseMillis) {
        assertThat(after(40, costMillis)).hasMillis(pauseMillis);
    }

    @Test
    void oneSlowTransactionMovesThePauseByOneStep() {
        Duration usual = after(40, 5);

        assertThat(after(1, 10_000)).isEqualTo(usual.plus(TransactionPause.STEP));
        assertThat(after(1, 5)).isEqualTo(usual);
    }

    @Test
    void aLongBacklogLeavesNoLastingDelay() {
        after(10_000, 500);

        assertThat(after(40, 1)).isEqualTo(TransactionPause.SHORTEST);
    }

    private Duration after(int transactions, long costMillis) {
        long nanos = 0;
        for (int i = 0; i < transactions; i++) {
            nanos = pause.after(Duration.ofMillis(costMillis).toNanos());
        }
        return Duration.ofNanos(nanos);
    }
}
