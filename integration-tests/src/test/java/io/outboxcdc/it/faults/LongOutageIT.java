package io.outboxcdc.it.faults;

import io.outboxcdc.delivery.ledger.Aggregate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Nobody reads the slot until as many events wait as thirty minutes bring; the worker has a heap of 768 MB. A slot
 * does not know how long its WAL took to be written, so one more writer makes up the number as fast as it can.
 */
@Tag("benchmark")
class LongOutageIT {

    private static final Duration OUTAGE = Duration.ofMinutes(30);
    private static final int EVENTS_PER_SECOND = 1000;
    private static final int AGGREGATES = 1000;
    private static final int EVENTS_OF_A_TRANSACTION = 50;

    @ParameterizedTest
    @EnumSource(Profile.class)
    void theBacklogOfThirtyMinutesIsCaughtUpWhileEventsAreWritten(Profile profile) throws Exception {
        try (FaultStack stack = FaultStack.startForThroughput(profile);
                Trial trial = stack.trial(
                        "no worker until the events of 30 minutes wait",
                        EVENTS_PER_SECOND / Load.EVENTS_PER_TRANSACTION)) {
            trial.hurt(() -> {
                stack.worker().kill();
                writeUntilSoManyWait(stack, trial, OUTAGE.toSeconds() * EVENTS_PER_SECOND);
            });
            long writtenBefore = trial.written();
            long backlog = trial.outstanding();

            long begin = System.nanoTime();
            stack.worker().start();
            trial.awaitOutstandingBelow(EVENTS_PER_SECOND);
            double seconds = (System.nanoTime() - begin) / 1e9;

            long left = trial.outstanding();
            long written = trial.written() - writtenBefore;
            double timesAsFast = (double) (backlog - left) / written;
            System.out.printf(
                    "%s: %d events waited; caught up in %.1f s, at %.1f times the %.0f/s that were written meanwhile%n",
                    profile.label(), backlog, seconds, timesAsFast, written / seconds);
            assertThat(timesAsFast).isGreaterThan(3);
            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        }
    }

    private static void writeUntilSoManyWait(FaultStack stack, Trial trial, long events) throws SQLException {
        try (Connection connection = stack.stack().postgres().connect()) {
            for (int n = 0; trial.outstanding() < events; n++) {
                Aggregate aggregate = new Aggregate("order", "b" + n % AGGREGATES);
                trial.committed(
                        aggregate,
                        FaultStack.insert(connection, aggregate.type(), aggregate.id(), EVENTS_OF_A_TRANSACTION));
            }
        }
    }
}
