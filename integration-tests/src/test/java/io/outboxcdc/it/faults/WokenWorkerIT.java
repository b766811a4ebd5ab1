package io.outboxcdc.it.faults;

import io.outboxcdc.delivery.ledger.Aggregate;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StackWorker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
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

            Outcome outcome = wakeWhenItsSuccessorHasDied(stack, sleeper, () -> {});

            assertThat(Files.readAllLines(sleeper.process().log()).stream()
                            .filter(line -> line.contains("to config topic")))
                    .as("refusals of the former leader")
                    .isNotEmpty();
            assertThat(outcome).matches(Outcome::keepsThePromise);
        }
    }

    /** Nothing fences it here, so it may store an offset that its successor has passed. */
    @Test
    void withAtLeastOnceItResumesWithoutARecovery() throws Exception {
        try (FaultStack stack = FaultStack.start(Profile.AT_LEAST_ONCE, new StackSize(1, 2))) {
            StackWorker sleeper = stack.workerOfTheTask();

            Outcome outcome = wakeWhenItsSuccessorHasDied(stack, sleeper, () -> {
                await().atMost(Duration.ofMinutes(3)).until(sleeper.rest()::isReady);
                stack.awaitSettledOffset(sleeper);
            });

            assertThat(outcome).matches(Outcome::keepsThePromise);
        }
    }

    /** No monitor runs, so nothing could recover the slot. The first successor survives, and the second does not. */
    @Test
    void withAtLeastOnceAHeldAggregateKeepsItsOrderUnattended() throws Exception {
        try (FaultStack stack = FaultStack.start(Profile.AT_LEAST_ONCE, new StackSize(1, 2));
                Trial trial = stack.trial("worker SIGCONT while an aggregate is held", 60);
                Topics topics = new Topics(stack.stack().bootstrapServers())) {
            new OutboxTable(stack.stack().postgres()).dropAllChecks();
            topics.await("outbox.dead-letter", trial.writeForRedrive(new Aggregate("order", "a0"), "", "[]"), SOON);

            for (boolean successorDies : List.of(false, true)) {
                StackWorker sleeper = stack.workerOfTheTask();
                trial.hurtAndAwaitFlow(sleeper.process()::freeze);
                StackProcess successor = stack.workerOfTheTask().process();
                trial.hurtAndAwaitFlow(() -> {
                    if (successorDies) {
                        successor.kill();
                    }
                    sleeper.process().thaw();
                    if (successorDies) {
                        successor.start();
                    }
                    await().atMost(SOON).until(sleeper.rest()::isReady);
                    stack.awaitSettledOffset(sleeper);
                });
            }
            Outboxctl.run(
                            TestStacks.environment(stack.stack()),
                            "deadletters redrive --all --set headers={} --yes".split(" "))
                    .expect(0);

            assertThat(trial.finish()).matches(Outcome::hasAllInOrder);
        }
    }

    private Outcome wakeWhenItsSuccessorHasDied(FaultStack stack, StackWorker sleeper, Runnable afterWaking)
            throws Exception {
        try (Trial trial = stack.trial("worker SIGCONT when its successor has died, with the monitor")) {
            makeLeader(sleeper, stack, trial);
            trial.leaveRestartsToTheMonitor();
            try (SlotMonitor _ = monitor(stack.stack().postgres(), sleeper)) {
                trial.fault(sleeper.process()::freeze);
                trial.fault(() -> {
                    stack.workerOfTheTask().process().kill();
                    sleeper.process().thaw();
                    afterWaking.run();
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
