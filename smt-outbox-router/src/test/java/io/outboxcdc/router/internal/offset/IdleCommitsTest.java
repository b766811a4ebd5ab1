package io.outboxcdc.router.internal.offset;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import static org.assertj.core.api.Assertions.assertThat;

class IdleCommitsTest {

    @Test
    void aCommitIsForwardedAfterRecordsOrAfterAPause() {
        AtomicLong nanos = new AtomicLong();
        IdleCommits commits = new IdleCommits(nanos::get);
        assertThat(commits.shouldForward()).isTrue();
        assertThat(commits.shouldForward()).isFalse();

        commits.recordsPolled();
        assertThat(commits.shouldForward()).isTrue();
        assertThat(commits.shouldForward()).isFalse();

        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(commits.shouldForward()).isTrue();
    }
}
