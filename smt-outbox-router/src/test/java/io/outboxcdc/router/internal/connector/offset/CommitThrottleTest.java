package io.outboxcdc.router.internal.connector.offset;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import static org.assertj.core.api.Assertions.assertThat;

class CommitThrottleTest {

    @Test
    void commitsAreForwardedAtIntervalsAndSoonerAfterRecords() {
        AtomicLong nanos = new AtomicLong();
        CommitThrottle commits = new CommitThrottle(nanos::get);
        assertThat(commits.shouldForward()).isTrue();
        assertThat(commits.shouldForward()).isFalse();

        commits.recordsPolled();
        assertThat(commits.shouldForward()).isFalse();
        nanos.addAndGet(Duration.ofMillis(250).toNanos());
        assertThat(commits.shouldForward()).isTrue();
        nanos.addAndGet(Duration.ofMillis(250).toNanos());
        assertThat(commits.shouldForward()).isFalse();

        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(commits.shouldForward()).isTrue();
    }
}
