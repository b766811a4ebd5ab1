package io.outboxcdc.router.internal.connector.delivery;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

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

    @Test
    void eachOfConnectsCommitsBeginsAnotherPeriodAndNoneOfItsOwnDoes() {
        AtomicLong seconds = new AtomicLong();
        List<Long> commits = new ArrayList<>();
        AtomicReference<Runnable> callback = new AtomicReference<>(() -> {});
        EarlyOffsets early = new EarlyOffsets(
                () -> {
                    commits.add(seconds.get());
                    Objects.requireNonNull(callback.get()).run();
                },
                () -> TimeUnit.SECONDS.toNanos(seconds.get()));
        callback.set(early::committed);

        while (seconds.incrementAndGet() < 200) {
            if (seconds.get() == 60) {
                early.committed();
            }
            early.storeIfDue();
        }

        assertThat(commits).containsSequence(38L, 65L, 70L).endsWith(105L, 110L);
    }
}
