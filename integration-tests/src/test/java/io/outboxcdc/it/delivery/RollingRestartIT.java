package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StackSize;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.ElectionType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Routine maintenance of three brokers. No monitor runs, so a failed task would stay failed. */
@Tag("faults")
class RollingRestartIT {

    private static final int EVENTS_PER_TRANSACTION = 20;

    /** The local stack shortens these timeouts. */
    private static final Map<String, String> BROKER_DEFAULTS =
            Map.of("broker.session.timeout.ms", "9000", "broker.heartbeat.interval.ms", "2000");

    private static final Map<String, String> SHIPPED_WORKER = Map.of(
            "session.timeout.ms", "10000",
            "heartbeat.interval.ms", "3000",
            "rebalance.timeout.ms", "20000",
            "scheduled.rebalance.max.delay.ms", "10000");

    /** A mark's last number is the leader epoch in which the task last checked its partition. */
    private static final String CHECKED_AFTER_A_LEADER_CHANGE = """
            SELECT count(*) FROM outbox_slot, jsonb_each_text(receipt -> 'topics') topic, string_to_table(topic.value, ' ') mark
            WHERE topic.key LIKE 'outbox.event.%' AND mark ~ ':[1-9][0-9]*$'""";

    private volatile boolean writing = true;

    @Test
    void losesAndDuplicatesNothingAndNeedsNoOperator() throws Exception {
        StackOptions options = TestHome.options()
                .withSize(new StackSize(3, 1))
                .withBrokerSettings(BROKER_DEFAULTS, Map.of())
                .withWorkerSettings(SHIPPED_WORKER);
        try (OutboxPipeline pipeline = TestStacks.start(options);
                Admin admin = TestStacks.admin(pipeline.stack().bootstrapServers());
                Topics topics = new Topics(pipeline.stack())) {
            LocalStack stack = pipeline.stack();
            OutboxTable outbox = new OutboxTable(stack.postgres());
            ManyPartitions.create(admin);
            awaitReplicasInSync(admin);
            outbox.execute(ManyPartitions.insert(0, ManyPartitions.AGGREGATES));
            FutureTask<Integer> written = new FutureTask<>(() -> write(stack.postgres()));
            new Thread(written).start();
            awaitDelivery(stack);

            for (StackProcess broker : stack.brokers()) {
                System.out.println("Restarting " + broker.name());
                broker.stop();
                awaitDelivery(stack);
                broker.start();
                awaitReplicasInSync(admin);
                admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
                awaitDelivery(stack);
            }
            writing = false;
            int events = written.get();
            awaitDelivery(stack);

            await().atMost(SOON)
                    .until(
                            () -> ManyPartitions.countInOrder(topics, record -> "outbox"),
                            Map.of("outbox", events)::equals);
            await().atMost(SOON).until(() -> outbox.text(CHECKED_AFTER_A_LEADER_CHANGE), "300"::equals);
            assertThat(outbox.text(
                            "SELECT count(*) FROM outbox_slot WHERE receipt -> 'loss' IS NULL AND unread_lsn IS NULL"))
                    .isEqualTo("1");
            assertThat(Files.readAllLines(stack.connectProcess().log()))
                    .noneMatch(line -> line.contains("OFFSET_GAP") || line.contains("unrecoverable exception"));
            System.out.println(events + " events arrived once and in order");
        }
    }

    private int write(PostgresAddress database) throws SQLException {
        int events = ManyPartitions.AGGREGATES;
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            for (; writing; events += EVENTS_PER_TRANSACTION) {
                statement.execute(ManyPartitions.insert(events, EVENTS_PER_TRANSACTION));
                statement.execute("SELECT pg_sleep(0.05)");
            }
        }
        return events;
    }

    private static void awaitDelivery(LocalStack stack) throws SQLException {
        OutboxTable outbox = new OutboxTable(stack.postgres());
        String position = outbox.walPosition();
        await().atMost(SOON).pollInterval(Duration.ofMillis(500)).until(() -> {
            stack.connect().status(OutboxPipeline.CONNECTOR).ifPresent(ReportedState::throwIfFailed);
            return outbox.slotHasConfirmed(position);
        });
    }

    private static void awaitReplicasInSync(Admin admin) {
        await().atMost(SOON)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .until(() -> {
                    Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true))
                            .names()
                            .get();
                    return admin.describeTopics(names).allTopicNames().get().values().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .allMatch(partition -> partition.isr().size() == 3);
                });
    }
}
