package io.outboxcdc.router.internal.delivery;

import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;

class StreamErrorsTest {

    private long nanos;
    private final StreamErrors errors = new StreamErrors(() -> nanos);

    @ParameterizedTest
    @ValueSource(strings = {"08006", "57P01", "57P03", "53100", "55006", "25006"})
    void anOutageIsRetriedWithoutLimit(String state) {
        assertThat(repeat(state, 1_000)).isInstanceOf(RetriableException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"22021", "22P05", "54000"})
    void anUnreadableRowFailsAtOnceWithoutItsValues(String state) {
        assertThat(repeat(state, 1))
                .isInstanceOf(DeliveryException.class)
                .hasMessageContainingAll(state, "0/1A2B")
                .hasMessageNotContaining("secret");
    }

    @Test
    void anyOtherErrorFailsWithinAMinuteWithoutProgress() {
        assertThat(repeat("42704", 6)).isInstanceOf(RetriableException.class);
        errors.progressed();
        assertThat(repeat("42704", 6)).isInstanceOf(RetriableException.class);

        assertThat(repeat("42704", 6)).isInstanceOf(DeliveryException.class);
    }

    @Test
    void outOfMemoryPointsToTheRecovery() {
        assertThat(errors.classify(new ConnectException(new OutOfMemoryError())))
                .hasMessageContainingAll("OutOfMemoryError", "#an-unreadable-row");
    }

    private RuntimeException repeat(String state, int times) {
        RuntimeException error = new RetriableException(
                new SQLException("ERROR: failed\n  Detail: secret\n  Where: associated LSN 0/1A2B", state));
        RuntimeException outcome = error;
        for (int attempt = 0; attempt < times; attempt++) {
            nanos += Duration.ofSeconds(5).toNanos();
            outcome = errors.classify(error);
        }
        return outcome;
    }
}
