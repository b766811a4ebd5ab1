package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.stack.JvmProfile;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.BufferedReader;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Twenty connectors with the shipped settings, each writing to 300 partitions, on a worker that exits when its 1 GB heap is exhausted.
 * Tiny events need the most memory, because the most of them fit a queue's byte limit.
 * It needs two cores to itself, or the first batches exceed the transaction timeout.
 */
@Tag("faults")
@Tag("alone")
class TwentyBacklogsIT {

    private static final int BACKLOG = 30_000;
    private static final List<String> CONNECTORS =
            IntStream.range(0, 20).mapToObj(number -> "backlog_" + number).toList();

    @Test
    void drainAtTheSameTimeInOneGigabyte() throws Exception {
        StackOptions options = TestHome.options()
                .withJvms(JvmProfile.BENCHMARK)
                .withWorkerSettings(Map.of("session.timeout.ms", "10000", "rebalance.timeout.ms", "20000"));
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(options);
                Admin admin = TestStacks.admin(pipeline.stack().bootstrapServers());
                Topics topics = new Topics(pipeline.stack())) {
            LocalStack stack = pipeline.stack();
            OutboxTable outbox = new OutboxTable(stack.postgres());
            assertThat(ProcessHandle.of(stack.connectProcess().pid())
                            .flatMap(worker -> worker.info().commandLine())
                            .orElseThrow())
                    .contains("-Xmx1g", "-XX:+ExitOnOutOfMemoryError");
            ManyPartitions.create(admin);
            deploy(stack, outbox);
            awaitDelivery(stack, outbox);

            // A paused task keeps reading until its queue is full.
            CONNECTORS.forEach(stack.connect()::pause);
            for (int first = 0; first < BACKLOG; first += 1_000) {
                outbox.execute(ManyPartitions.insert(first, 1_000));
            }
            awaitFullQueues(stack);
            CONNECTORS.forEach(stack.connect()::resume);
            awaitDelivery(stack, outbox);

            assertThat(ManyPartitions.countInOrder(topics, TwentyBacklogsIT::connectorOf))
                    .isEqualTo(CONNECTORS.stream().collect(Collectors.toMap(name -> name, name -> BACKLOG)));
        }
    }

    /** All read the same table and write the same topics. The name of a header tells their records apart. */
    private static void deploy(LocalStack stack, OutboxTable outbox) throws SQLException {
        outbox.execute("ALTER SYSTEM SET max_replication_slots = 30");
        outbox.execute("ALTER SYSTEM SET max_wal_senders = 50");
        stack.postgresProcess().orElseThrow().stop();
        stack.postgresProcess().orElseThrow().start();
        for (String name : CONNECTORS) {
            outbox.execute("SELECT pg_create_logical_replication_slot('" + name + "', 'pgoutput')");
            Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
            settings.putAll(
                    Map.of("slot.name", name, "topic.prefix", name, "transforms.outbox.event.type.header", name));
            stack.connect().put(name, ConnectorVariant.json(settings));
        }
    }

    private static String connectorOf(ConsumerRecord<byte[], byte[]> record) {
        return Arrays.stream(record.headers().toArray())
                .map(Header::key)
                .filter(CONNECTORS::contains)
                .findFirst()
                .orElseThrow();
    }

    /** Waits until every reader is blocked by its queue. */
    private static void awaitFullQueues(LocalStack stack) {
        ProcessBuilder threadDump = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(stack.connectProcess().pid()),
                "Thread.print");
        await().atMost(SOON).pollInterval(Duration.ofSeconds(2)).until(() -> {
            requireRunning(stack);
            try (BufferedReader frames = threadDump.start().inputReader(UTF_8)) {
                return frames.lines()
                                .filter(frame -> frame.contains("ChangeEventQueue.doEnqueue"))
                                .count()
                        == CONNECTORS.size();
            }
        });
    }

    private static void awaitDelivery(LocalStack stack, OutboxTable outbox) throws SQLException {
        String late =
                "SELECT count(*) FROM pg_replication_slots WHERE slot_name LIKE 'backlog%' AND confirmed_flush_lsn <= '"
                        + outbox.walPosition() + "'";
        await().atMost(SOON).pollInterval(Duration.ofSeconds(2)).until(() -> {
            requireRunning(stack);
            return outbox.text(late).equals("0");
        });
    }

    private static void requireRunning(LocalStack stack) {
        assertThat(stack.connectProcess().isAlive()).as("the worker is alive").isTrue();
        CONNECTORS.forEach(name -> stack.connect().status(name).ifPresent(ReportedState::throwIfFailed));
    }
}
