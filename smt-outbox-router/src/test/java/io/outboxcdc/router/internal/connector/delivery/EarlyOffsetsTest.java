package io.outboxcdc.router.internal.connector.delivery;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import static org.assertj.core.api.Assertions.assertThat;

class EarlyOffsetsTest {

    @Test
    void offsetsAreStoredOftenAtFirstAndNeverBesideConnectsOwnCommits() {
        AtomicLong seconds = new AtomicLong();
        List<Long> commits = new ArrayList<>();
        EarlyOffsets early =
                new EarlyOffsets(() -> commits.add(seconds.get()), () -> TimeUnit.SECONDS.toNanos(seconds.get()));

        while (seconds.incrementAndGet() < 200) {
            early.storeIfDue();
        }

        assertThat(commits).startsWith(2L, 4L).endsWith(38L);
    }
}
