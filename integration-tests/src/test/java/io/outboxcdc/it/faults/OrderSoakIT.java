package io.outboxcdc.it.faults;

import io.outboxcdc.delivery.ledger.Aggregate;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StackSize;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Everything that can reorder events, in random order, on default settings and three brokers. Two aggregates wait throughout,
 * for an invalid event and for one that its topic refuses. {@code -Doutbox.faults.seed} chooses another order.
 */
@Tag("faults")
@Tag("alone")
class OrderSoakIT {

    private static final String TOPIC = "outbox.event.order";
    private static final String LIMIT = "max.message.bytes";
    private static final Aggregate INVALID = new Aggregate("order", "a0");
    private static final Aggregate TOO_LARGE = new Aggregate("order", "a3");
    private static final int TRANSACTIONS_PER_SECOND = 60;

    @Test
    void theConnectorOfTheReadmeKeepsTheCommitOrder() throws Exception {
        StackOptions options = TestHome.options()
                .withSize(new StackSize(3, 1))
                .withWorkerSettings(Profile.AT_LEAST_ONCE.workerSettings());
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(options)) {
            LocalStack stack = pipeline.stack();
            Map<String, String> settings = ConnectorVariant.shipped("minimal/outbox-connector.json");
            settings.put("database.port", String.valueOf(stack.postgres().port()));
            settings.put("database.dbname", stack.postgres().database());
            settings.put("database.password", stack.cdcPassword());
            stack.connect().put(OutboxPipeline.CONNECTOR, ConnectorVariant.json(settings));

            soak(
                    stack,
                    "the connector",
                    TestStacks.environment(stack),
                    Map.of(
                            "worker killed", () -> FaultStack.killAndStart(stack.connectProcess()),
                            "slot lost and recovered", () -> loseAndRecoverSlot(stack)));
        }
    }

    @Test
    void soDoesTheRelay(@TempDir Path folder) throws Exception {
        try (RelayStack stack = RelayStack.start(folder, TestHome.options().withSize(new StackSize(3, 0)), Map.of())) {
            RelayProcess relay = stack.relay("relay", Map.of("lease.duration.ms", "10000"));
            LocalStack parts = stack.parts();

            soak(
                    parts,
                    "the relay",
                    Map.of(
                            "JDBC_URL", parts.postgres().jdbcUrl(),
                            "KAFKA_BOOTSTRAP_SERVERS", parts.bootstrapServers()),
                    Map.of("relay killed", relay::killAndRestart));
        }
    }

    private static void soak(
            LocalStack stack, String publisher, Map<String, String> environment, Map<String, Trial.Fault> ofPublisher)
            throws Exception {
        TestKafka kafka = TestKafka.of(stack);
        new OutboxTable(stack.postgres()).dropAllChecks();
        kafka.createTopic(TOPIC, Map.of(LIMIT, "100000"));
        Map<String, Trial.Fault> faults = new TreeMap<>(ofPublisher);
        faults.put("writes refused", () -> refuseWrites(kafka));
        faults.put("leader stopped", () -> restartLeader(stack, StackProcess::stop));
        faults.put("leader killed", () -> restartLeader(stack, StackProcess::kill));
        faults.put(
                "database killed",
                () -> FaultStack.killAndStart(stack.postgresProcess().orElseThrow()));

        try (Trial trial = Trial.start(
                        stack, "order on defaults, " + publisher, Profile.AT_LEAST_ONCE, TRANSACTIONS_PER_SECOND);
                Topics topics = new Topics(stack.bootstrapServers())) {
            Random random = new Random(trial.seed());
            byte[] incompressible = new byte[150_000];
            random.nextBytes(incompressible);
            trial.writeForRedrive(TOO_LARGE, Base64.getEncoder().encodeToString(incompressible), "{}");
            UUID letter = trial.writeForRedrive(INVALID, "", "[]");
            topics.await("outbox.dead-letter", letter, SOON);

            List<Map.Entry<String, Trial.Fault>> round = new ArrayList<>(faults.entrySet());
            Collections.shuffle(round, random);
            for (Map.Entry<String, Trial.Fault> fault : round) {
                System.out.println(fault.getKey());
                trial.hurtAndAwaitFlow(fault.getValue());
            }
            kafka.configure(TOPIC, LIMIT, "1000000");
            // The publisher learns of the new limit within seconds. An earlier redrive makes another letter.
            await().atMost(SOON)
                    .until(() -> Outboxctl.run(
                                            environment,
                                            "deadletters",
                                            "redrive",
                                            "--all",
                                            "--set",
                                            "headers={}",
                                            "--yes")
                                    .exitCode()
                            == 0);

            Outcome outcome = trial.finish();
            System.out.println(outcome);
            assertThat(outcome).matches(Outcome::hasAllInOrder);
        }
    }

    private static void loseAndRecoverSlot(LocalStack stack) {
        OutboxTable outbox = new OutboxTable(stack.postgres());
        await().atMost(SOON).ignoreExceptions().until(() -> {
            outbox.execute("SELECT pg_terminate_backend(active_pid, 5000) FROM pg_replication_slots;"
                    + " SELECT pg_drop_replication_slot('outbox')");
            return true;
        });
        // It exits with 3, because its verification lists the dead letters.
        Outboxctl.run(TestStacks.environment(stack), "slot", "recover", "--yes").expect(3);
    }

    /** No record fits this limit, but a transaction's marker does. Some events can become further dead letters. */
    private static void refuseWrites(TestKafka kafka) throws Exception {
        kafka.configure(TOPIC, LIMIT, "120");
        Thread.sleep(1000);
        kafka.configure(TOPIC, LIMIT, "100000");
    }

    private static void restartLeader(LocalStack stack, Consumer<StackProcess> end) throws Exception {
        StackProcess leader = FaultStack.leaderOf(stack, TOPIC);
        end.accept(leader);
        leader.start();
    }
}
