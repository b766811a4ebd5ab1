package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.routing.ApicurioRegistry;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StackSize;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.RepairPipeline.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Whatever stalls a task, the WAL limit holds and recovery delivers everything. Each case has a new server, with a small {@code pg_wal}. */
@Tag("full")
class StalledReaderIT {

    private static final String NAME = "stalled";
    private static final String TOPIC = NAME + ".event.order";
    private static final int LIMIT_MB = 128;
    private static final int MAX_WAL_MB = 64;
    private static final int SEGMENT_MB = 16;

    /** At 1 kB each, more than a batch, Debezium's queue and the socket buffers hold. */
    private static final int BACKLOG = 40_000;

    private OutboxPipeline pipeline;
    private LocalStack stack;
    private OutboxTable server;

    @AfterEach
    void stop() {
        if (pipeline != null) {
            pipeline.close();
        }
    }

    @Test
    void aPause() throws Exception {
        start(StackSize.ONE_EACH);
        assertSurvives(() -> stack.connect().pause(NAME), () -> stack.connect().resume(NAME));
    }

    @Test
    void aFrozenCluster() throws Exception {
        start(StackSize.ONE_EACH);
        assertSurvives(stack.kafkaProcess()::freeze, stack.kafkaProcess()::thaw);
    }

    @Test
    void oneLeaderlessTopic() throws Exception {
        start(new StackSize(3, 1));
        assertSurvives(() -> brokerOfTopic().stop(), () -> brokerOfTopic().start());
    }

    @Test
    @RequiresProgram("mvn")
    void aRegistryOutage(@TempDir Path folder) throws Exception {
        try (ApicurioRegistry registry = new ApicurioRegistry(folder)) {
            pipeline = TestStacks.startWithoutConnector(ApicurioRegistry.withConverter(folder));
            limitWal();
            registry.awaitReady();
            Map<String, String> avro = Map.of(
                    "value.converter", "io.apicurio.registry.utils.converter.AvroConverter",
                    "value.converter.apicurio.registry.url", registry.url(),
                    "value.converter.apicurio.registry.auto-register", "true");
            try (RepairPipeline own = new RepairPipeline(stack, NAME, Layout.SHIPPED, avro);
                    SequencedEvents events = new SequencedEvents(stack, own.address, TOPIC, 1, 1_000);
                    Topics topics = new Topics(stack.bootstrapServers())) {
                own.awaitConfirmed(own.shards.get(0));
                registry.refuseConnections();
                events.write(BACKLOG);
                assertServerIsUnharmed();
                registry.resume();

                recoverUnattended(own);

                List<UUID> written = Stream.of(server.text(
                                        "SELECT string_agg(md5(n::text)::uuid::text, ',' ORDER BY n) FROM generate_series(0, "
                                                + (BACKLOG - 1) + ") n")
                                .split(","))
                        .map(UUID::fromString)
                        .toList();
                topics.await(TOPIC, written.get(BACKLOG - 1), SOON);
                assertThat(topics.idsOf(TOPIC)).isEqualTo(written);
            }
        }
    }

    @Test
    void aRecoveryList() throws Exception {
        start(StackSize.ONE_EACH);
        try (Outage outage = new Outage(stack, NAME, Layout.SHIPPED, Map.of("driver.socketTimeout", "0"))) {
            outage.recoverUpToGate();
            outage.events.write(2 * BACKLOG);
            assertServerIsUnharmed();
            outage.openGate();

            recoverUnattended(outage.pipeline);

            outage.events.assertAllArriveOnce();
        }
    }

    private void start(StackSize size) throws SQLException {
        pipeline = TestStacks.startWithoutConnector(TestHome.options().withSize(size));
        limitWal();
    }

    private void limitWal() throws SQLException {
        stack = pipeline.stack();
        server = new OutboxTable(stack.postgres());
        server.execute("ALTER SYSTEM SET max_slot_wal_keep_size = " + LIMIT_MB);
        server.execute("ALTER SYSTEM SET max_wal_size = " + MAX_WAL_MB);
        server.execute("SELECT pg_reload_conf()");
    }

    private void assertSurvives(Runnable stall, Runnable end) throws Exception {
        try (RepairPipeline own = new RepairPipeline(stack, NAME, Layout.SHIPPED, Map.of());
                SequencedEvents events = new SequencedEvents(stack, own.address, TOPIC, 100, 1_000)) {
            events.write(100);
            events.awaitArrived(100, SOON);
            stall.run();
            try {
                events.write(BACKLOG);
                assertServerIsUnharmed();
            } finally {
                end.run();
            }

            recoverUnattended(own);

            events.assertAllArriveOnce();
        }
    }

    private void assertServerIsUnharmed() throws Exception {
        await().atMost(SOON).until(() -> !server.slotIsRead(NAME));
        for (int written = 0; written < 6 * LIMIT_MB; written += SEGMENT_MB) {
            // The pause lets the server's own checkpoints keep up.
            server.execute("SELECT pg_current_xact_id(), pg_switch_wal(), pg_sleep(0.25)");
            assertThat(server.number("SELECT sum(size)::bigint >> 20 FROM pg_ls_waldir()"))
                    .isLessThan(LIMIT_MB + 3 * MAX_WAL_MB);
        }
        server.execute("SET statement_timeout = '1min'; CHECKPOINT");
        assertThat(server.text("SELECT wal_status FROM pg_replication_slots WHERE slot_name = '" + NAME + "'"))
                .isEqualTo("lost");
        TestStacks.restartDatabaseCleanly(stack);
    }

    private void recoverUnattended(RepairPipeline own) throws Exception {
        Outboxctl watch = Outboxctl.spawn(
                TestStacks.environment(stack, own.address.jdbcUrl()),
                "slot",
                "recover",
                "--watch",
                "--interval=500ms",
                "--connector=" + NAME);
        try {
            watch.awaitLine(" RECOVERED ", SOON.multipliedBy(2));
        } finally {
            watch.kill();
        }
    }

    private StackProcess brokerOfTopic() {
        try (Admin admin = TestKafka.of(stack).admin()) {
            TopicDescription topic = admin.describeTopics(List.of(TOPIC))
                    .allTopicNames()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join()
                    .get(TOPIC);
            return stack.brokers()
                    .get(topic.partitions().get(0).replicas().get(0).id() - 1);
        }
    }
}
