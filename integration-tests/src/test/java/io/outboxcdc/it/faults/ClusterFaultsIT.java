package io.outboxcdc.it.faults;

import io.outboxcdc.delivery.ledger.Aggregate;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StackSize;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** What only a cluster can suffer: three brokers, of which two must have a record, and two Connect workers. */
class ClusterFaultsIT extends PipelineTrials {

    private static final int WORKER_KILLS = 2;
    private static final int LEADER_KILLS = 3;
    private static final int LATE_AWAKENINGS = 2;

    @Override
    FaultStack start() {
        return FaultStack.start(profile, new StackSize(3, 2));
    }

    @Test
    void aWorkerKilledWhileAnotherStandsBy() throws Exception {
        try (Trial trial = stack.trial("worker SIGKILL, another stands by")) {
            for (int round = 0; round < WORKER_KILLS; round++) {
                killUntilEventsFlow(trial, stack.workerOfTheTask().process());
            }

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        }
    }

    /** It wakes with records in its hands that its successor has sent long since, and with at least once stores their old offset, too. */
    @Test
    void aWorkerThatWakesUpAfterAnotherHasTakenItsTask() throws Exception {
        try (Trial trial = stack.trial("worker SIGSTOP until another has its task, then SIGCONT")) {
            for (int round = 0; round < LATE_AWAKENINGS; round++) {
                StackProcess sleeper = stack.workerOfTheTask().process();
                long joins = freezeUntilAnotherDelivers(trial, sleeper);
                trial.fault(() -> {
                    // Its successor delivers before it is back in the group. WokenWorkerIT takes it away in that
                    // moment.
                    await().atMost(SOON).until(() -> joins(sleeper) > joins);
                    // With exactly-once, Kafka refuses that offset.
                    if (profile == Profile.AT_LEAST_ONCE) {
                        stack.awaitSettledOffset(stack.stack().workers().get(0));
                    }
                });
            }

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        }
    }

    @Test
    void theLeaderOfTheEventsTopicKilledAgainAndAgain() throws Exception {
        try (Trial trial = stack.trial("leader of the events' topic SIGKILL, three brokers")) {
            for (int round = 0; round < LEADER_KILLS; round++) {
                killUntilEventsFlow(trial, FaultStack.leaderOf(stack.stack(), "outbox.event.order"));
            }

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        }
    }

    /**
     * Without transactions the other topics flow meanwhile; the slot must not be confirmed past what waits. With them all
     * topics wait, since they share the transaction.
     */
    @Test
    void aWorkerKilledWhileOneTopicWaitsForItsBroker() throws Exception {
        Aggregate waiting = new Aggregate("waiting", "w1");
        StackProcess broker = stack.brokers().get(1);
        try (Trial trial = stack.trial("one topic without its broker, then worker SIGKILL")) {
            TestKafka.of(stack.stack())
                    .createTopics(List.of(new NewTopic("outbox.event.waiting", Map.of(0, List.of(2)))
                            .configs(Map.of("min.insync.replicas", "1"))));
            trial.hurt(broker::kill);
            try (Connection connection = stack.open()) {
                List<UUID> rows = FaultStack.insert(connection, waiting.type(), waiting.id(), 100);
                connection.commit();
                trial.committed(waiting, rows);
            }
            if (profile == Profile.AT_LEAST_ONCE) {
                trial.awaitFlowFromNowOn();
            } else {
                await().atMost(SOON).until(() -> trial.outstanding() > 1_000);
            }
            trial.fault(() -> {
                FaultStack.killAndStart(stack.workerOfTheTask().process());
                broker.start();
            });

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        }
    }

    /** Returns how often it had joined its group when it woke up. */
    private long freezeUntilAnotherDelivers(Trial trial, StackProcess sleeper) throws Exception {
        try {
            trial.fault(sleeper::freeze);
            assertThat(stack.workerOfTheTask().process()).isNotSameAs(sleeper);
            return joins(sleeper);
        } finally {
            sleeper.thaw();
        }
    }

    private static long joins(StackProcess worker) throws IOException {
        return Files.readAllLines(worker.log()).stream()
                .filter(line -> line.contains("Joined group at generation"))
                .count();
    }

    /** Events have to flow again before it is back. */
    private static void killUntilEventsFlow(Trial trial, StackProcess victim) throws Exception {
        try {
            trial.fault(victim::kill);
        } finally {
            victim.start();
        }
    }
}
