package io.outboxcdc.service;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

/** A job that ends silently leaves a monitor without its recovery, and one that never ends keeps its sessions. */
class JobTest {

    private static final Duration HOUR = Duration.ofHours(1);

    private final Semaphore rounds = new Semaphore(0);

    @Test
    void aJobOutlastsAnErrorAndIsWokenFromItsPause() throws Exception {
        try (Job job = Job.every("failing", HOUR, () -> {
            rounds.release();
            throw new OutOfMemoryError("intended");
        })) {
            assertThat(rounds.tryAcquire(30, SECONDS)).isTrue();

            job.wake();

            assertThat(rounds.tryAcquire(30, SECONDS)).isTrue();
        }
    }

    @Test
    void aClosedJobCleansUpEvenIfItsWorkSwallowsTheInterrupt() throws Exception {
        CountDownLatch cleaned = new CountDownLatch(1);
        Job job = Job.every("deaf", HOUR, this::swallowInterrupt, cleaned::countDown);
        assertThat(rounds.tryAcquire(30, SECONDS)).isTrue();

        job.close();

        assertThat(cleaned.await(30, SECONDS)).isTrue();
        assertThat(rounds.availablePermits()).isZero();
    }

    private void swallowInterrupt() {
        rounds.release();
        try {
            Thread.sleep(HOUR);
        } catch (InterruptedException swallowed) {
            // As some libraries do.
        }
    }
}
