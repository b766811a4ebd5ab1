package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.stack.LocalStack;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;

import java.io.BufferedReader;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Many connectors on one worker. All read the same table and write the same topics. The name of a header tells their records apart. */
final class SharedBacklog {

    private static final int TRANSACTION = 1_000;

    private final LocalStack stack;
    private final OutboxTable outbox;
    private final List<String> connectors;

    SharedBacklog(LocalStack stack, int count) {
        this.stack = stack;
        outbox = new OutboxTable(stack.postgres());
        connectors = IntStream.range(0, count)
                .mapToObj(number -> "backlog_" + number)
                .toList();
    }

    List<String> connectors() {
        return connectors;
    }

    String workerCommand() {
        return ProcessHandle.of(stack.connectProcess().pid())
                .flatMap(worker -> worker.info().commandLine())
                .orElseThrow();
    }

    void deploy(Map<String, String> file) throws SQLException {
        outbox.execute("ALTER SYSTEM SET max_replication_slots = 30");
        outbox.execute("ALTER SYSTEM SET max_wal_senders = 50");
        stack.postgresProcess().orElseThrow().stop();
        stack.postgresProcess().orElseThrow().start();
        for (String name : connectors) {
            outbox.execute("SELECT pg_create_logical_replication_slot('" + name + "', 'pgoutput')");
            Map<String, String> settings = new HashMap<>(file);
            settings.putAll(
                    Map.of("slot.name", name, "topic.prefix", name, "transforms.outbox.event.type.header", name));
            stack.connect().put(name, ConnectorVariant.json(settings));
        }
    }

    void write(int first, int end) throws SQLException {
        for (int next = first; next < end; next += TRANSACTION) {
            outbox.execute(ManyPartitions.insert(next, TRANSACTION));
        }
    }

    String connectorOf(ConsumerRecord<byte[], byte[]> record) {
        return Arrays.stream(record.headers().toArray())
                .map(Header::key)
                .filter(connectors::contains)
                .findFirst()
                .orElseThrow();
    }

    /** Waits until every reader is blocked by its queue. */
    void awaitFullQueues() {
        awaitThreadsIn("ChangeEventQueue.doEnqueue");
    }

    /** Waits until a thread of each connector is in this method. */
    void awaitThreadsIn(String method) {
        ProcessBuilder threadDump = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(stack.connectProcess().pid()),
                "Thread.print");
        await().atMost(SOON).pollInterval(Duration.ofSeconds(2)).until(() -> {
            requireAlive();
            try (BufferedReader frames = threadDump.start().inputReader(UTF_8)) {
                return frames.lines().filter(frame -> frame.contains(method)).count() == connectors.size();
            }
        });
    }

    void awaitDelivery() throws SQLException {
        String late =
                "SELECT count(*) FROM pg_replication_slots WHERE slot_name LIKE 'backlog%' AND confirmed_flush_lsn <= '"
                        + outbox.walPosition() + "'";
        await().atMost(SOON).pollInterval(Duration.ofSeconds(2)).until(() -> {
            requireAlive();
            connectors.forEach(name -> stack.connect().status(name).ifPresent(ReportedState::throwIfFailed));
            return outbox.text(late).equals("0");
        });
    }

    private void requireAlive() {
        assertThat(stack.connectProcess().isAlive()).as("the worker is alive").isTrue();
    }
}
