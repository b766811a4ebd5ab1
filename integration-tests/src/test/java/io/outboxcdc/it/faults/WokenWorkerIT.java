package io.outboxcdc.it.faults;

import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StackWorker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A frozen worker wakes just after its successor has died. Kafka has fenced its task, but the status stays RUNNING,
 * and as the former leader it refuses to restart the connector. Delivery must still resume.
 */
@Tag("faults")
class WokenWorkerIT {

    @TempDir
    private Path folder;

    @Test
    void theMonitorRestartsATaskThatStoppedSilently() throws Exception {
        try (FaultStack stack = FaultStack.start(Profile.EXACTLY_ONCE, new StackSize(1, 2))) {
            StackWorker sleeper = stack.workerOfTheTask();

            Outcome outcome = wakeWhenItsSuccessorHasDied(stack, sleeper, monitor -> {});

            assertThat(Files.readAllLines(sleeper.process().log()).stream()
                            .filter(line -> line.contains("to config topic")))
                    .as("refusals of the former leader")
                    .isNotEmpty();
            assertThat(outcome).matches(Outcome::keepsThePromise);
        }
    }

    /** Nothing fences it here: it may store an offset that its successor had left behind, and only the monitor tells that its task has failed at it. */
    @Test
    void withAtLeastOnceItResumesAtTheLatestAfterARecovery() throws Exception {
        try (FaultStack stack = FaultStack.start(Profile.AT_LEAST_ONCE, new StackSize(1, 2))) {
            StackWorker sleeper = stack.workerOfTheTask();

            Outcome outcome = wakeWhenItsSuccessorHasDied(stack, sleeper, monitor -> {
                await().atMost(Duration.ofMinutes(3)).until(sleeper.rest()::isReady);
                stack.mendAnOffsetThatWentBack(
                        sleeper, () -> TrialMonitor.status(monitor).contains("\"OFFSET_GAP\""));
            });

            assertThat(outcome).matches(Outcome::keepsThePromise);
        }
    }

    private Outcome wakeWhenItsSuccessorHasDied(FaultStack stack, StackWorker sleeper, Consumer<SlotMonitor> person)
            throws Exception {
        try (Trial trial = stack.trial("worker SIGCONT when its successor has died, with the monitor")) {
            makeLeader(sleeper, stack, trial);
            trial.leaveRestartsToTheMonitor();
            try (SlotMonitor monitor = monitor(stack.stack().postgres(), sleeper)) {
                trial.fault(sleeper.process()::freeze);
                trial.fault(() -> {
                    stack.workerOfTheTask().process().kill();
                    sleeper.process().thaw();
                    person.accept(monitor);
                });
            }
            return trial.finish();
        }
    }

    /** The group keeps its leader for as long as that is a member, so it has to be the only one once. */
    private static void makeLeader(StackWorker worker, FaultStack stack, Trial trial) {
        StackWorker other = stack.stack().workers().stream()
                .filter(each -> !each.url().equals(worker.url()))
                .findFirst()
                .orElseThrow();
        other.process().stop();
        other.process().start();
        await().atMost(Duration.ofMinutes(3)).until(other.rest()::isReady);
        trial.awaitFlowFromNowOn();
        assertThat(stack.workerOfTheTask().url()).isEqualTo(worker.url());
    }

    private SlotMonitor monitor(PostgresAddress database, StackWorker worker) throws Exception {
        return TrialMonitor.start(
                folder,
                database,
                worker.url(),
                "database.shop.user=" + database.user(),
                "database.shop.password=${env:PASSWORD}");
    }
}
