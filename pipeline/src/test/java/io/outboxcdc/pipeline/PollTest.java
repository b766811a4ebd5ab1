package io.outboxcdc.pipeline;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class PollTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(1);

    private final AtomicInteger readings = new AtomicInteger();

    @Test
    void theFirstReadingThatIsDoneIsReturned() throws InterruptedException {
        int last = Poll.until(readings::incrementAndGet, count -> count >= 10, LONG, PAUSE);

        assertThat(last).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1, 20})
    void theLastReadingIsReturnedAtTheTimeout(int millis) throws InterruptedException {
        int last = Poll.until(readings::incrementAndGet, count -> false, Duration.ofMillis(millis), PAUSE);

        assertThat(last).isPositive().isEqualTo(readings.get());
    }

    static List<Throwable> failures() {
        return List.of(new SQLException("closed"), new IllegalStateException(), new AssertionError());
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aFailureEndsTheWaitUnwrapped(Throwable failure) {
        Poll.Probe<Boolean, Exception> failing = () -> {
            readings.incrementAndGet();
            if (failure instanceof Exception exception) {
                throw exception;
            }
            throw (Error) failure;
        };

        assertThatThrownBy(() -> Poll.until(failing, done -> done, LONG, PAUSE)).isSameAs(failure);
        assertThat(readings).hasValue(1);
    }

    @Test
    void anInterruptEndsTheWaitAsItEndsASleep() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> Poll.until(() -> false, done -> done, LONG, PAUSE))
                .isInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isFalse();
    }
}
