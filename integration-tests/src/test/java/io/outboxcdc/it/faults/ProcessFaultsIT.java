package io.outboxcdc.it.faults;

import io.outboxcdc.stack.StackProcess;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

/** Each part of the pipeline is killed, frozen, stopped and started again while events are written. */
class ProcessFaultsIT extends PipelineTrials {

    private static final int ROUNDS = Integer.getInteger("faults.rounds", 5);

    @Test
    void aWorkerKilledRepeatedlyUnderLoad() throws Exception {
        Outcome outcome = stack.repeat("worker SIGKILL", ROUNDS, () -> FaultStack.killAndStart(stack.worker()));

        assertThat(outcome).matches(Outcome::keepsThePromise);
        assertThat(outcome.taskRestarts()).isZero();
    }

    @Test
    void killsAfterQuietPeriodsDuplicateNothing() throws Exception {
        try (Trial trial = stack.trialWithoutLoad("SIGKILL after a quiet period")) {
            for (StackProcess part : List.of(stack.worker(), stack.broker(), stack.postgres())) {
                FaultStack.write(stack.stack().postgres(), trial, 5);
                stack.awaitQuietOffset();
                trial.hurt(() -> FaultStack.killAndStart(part));
            }
            FaultStack.write(stack.stack().postgres(), trial, 5);

            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
        }
    }

    @Test
    void aWorkerFrozenForLongerThanItsSession() throws Exception {
        Outcome outcome = stack.repeat("worker SIGSTOP for 20 s", 1, () -> FaultStack.freeze(stack.worker(), 20));

        assertThat(outcome).matches(Outcome::keepsThePromise);
    }

    @Test
    void aConnectorRestartedUnderOverlappingTransactions() throws Exception {
        Outcome outcome = stack.repeat("connector restart", ROUNDS, stack::restartConnector);

        assertThat(outcome).matches(Outcome::keepsThePromise);
        assertThat(outcome.taskRestarts()).isZero();
    }

    @Test
    void aBrokerKilledUnderLoad() throws Exception {
        Outcome outcome = stack.repeat("broker SIGKILL", 2, () -> FaultStack.killAndStart(stack.broker()));

        assertThat(outcome).matches(Outcome::keepsThePromise);
    }

    @Test
    void aBrokerFrozenUnderLoad() throws Exception {
        Outcome outcome = stack.repeat("broker SIGSTOP for 30 s", 1, () -> FaultStack.freeze(stack.broker(), 30));

        assertThat(outcome).matches(Outcome::keepsThePromise);
    }

    /** Ninety seconds, not ten minutes: all clocks that matter (session, request, transaction timeouts) are over. */
    @Test
    void noBrokerForLongerThanEveryTimeout() throws Exception {
        Outcome outcome = stack.repeat("no broker for 90 s", 1, () -> {
            stack.broker().kill();
            Thread.sleep(90_000);
            stack.broker().start();
        });

        assertThat(outcome).matches(Outcome::keepsThePromise);
    }

    @Test
    void aDatabaseKilledUnderLoad() throws Exception {
        Outcome outcome = stack.repeat("PostgreSQL SIGKILL", 2, () -> FaultStack.killAndStart(stack.postgres()));

        assertThat(outcome).matches(Outcome::keepsThePromise);
        assertThat(outcome.taskRestarts()).isZero();
    }

    @Test
    void aDatabaseFrozenUnderLoad() throws Exception {
        Outcome outcome = stack.repeat("PostgreSQL SIGSTOP for 20 s", 1, () -> FaultStack.freeze(stack.postgres(), 20));

        assertThat(outcome).matches(Outcome::keepsThePromise);
        assertThat(outcome.taskRestarts()).isZero();
    }
}
