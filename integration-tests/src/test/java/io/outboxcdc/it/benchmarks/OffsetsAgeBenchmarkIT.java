package io.outboxcdc.it.benchmarks;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.MonitorProcess;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * What an old offsets topic costs. Sizes: {@code -Doffsets.idle}, {@code -Doffsets.total} and {@code -Doffsets.seconds}. The old
 * records are written without transactions, so the day of commit markers that a real topic retains is not measured.
 */
@Tag("benchmark")
class OffsetsAgeBenchmarkIT {

    private static final long IDLE = Long.getLong("offsets.idle", 2_000_000);
    private static final long TOTAL = Long.getLong("offsets.total", 20_000_000);
    private static final Duration WINDOW = Duration.ofSeconds(Long.getLong("offsets.seconds", 20));
    private static final int WARM_UP_WINDOWS = 3;
    private static final Duration AT_MOST = Duration.ofMinutes(5);
    private static final String TOPIC = "outbox-connect-offsets";
    private static final long COMPACTED_BYTES = 5 << 20;

    /** More than a segment's worth, so that the active segment is no denser than a real one. */
    private static final long UNCOMPRESSED = 40_000;

    @Test
    void monitoringAndRestartsDoNotSlowDownWithAge(@TempDir Path folder) throws Exception {
        try (OutboxPipeline pipeline = TestStacks.start(TestHome.options());
                Admin admin = TestStacks.admin(pipeline.stack().bootstrapServers())) {
            LocalStack stack = pipeline.stack();
            long fresh = medianRestartMillis(stack);

            // As in an older installation, until the next task start sets it again.
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.TOPIC, TOPIC),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("segment.bytes", ""), AlterConfigOp.OpType.DELETE))))
                    .all()
                    .get();
            write(stack, IDLE, "lz4");
            double cores = monitoredCores(stack, folder);
            System.out.printf("Idle monitored worker, %,d uncompacted offsets: %.1f %% of a core%n", IDLE, cores * 100);
            System.out.printf("Restart before compaction: %d ms%n", restartMillis(stack));

            // The worker would spend minutes following the writes.
            stack.connectProcess().stop();
            write(stack, TOTAL - IDLE - UNCOMPRESSED, "lz4");
            write(stack, UNCOMPRESSED, "none");
            await().atMost(AT_MOST)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> topicBytes(admin) < COMPACTED_BYTES);
            stack.connectProcess().start();
            await().atMost(AT_MOST).until(() -> new OutboxTable(stack.postgres()).slotIsRead("outbox"));
            long aged = medianRestartMillis(stack);
            System.out.printf(
                    "Restart: %d ms fresh, %d ms after %,d offsets (%,d bytes left)%n",
                    fresh, aged, TOTAL, topicBytes(admin));

            assertThat(cores).isLessThan(0.15);
            assertThat(aged).isLessThanOrEqualTo(2 * fresh);
        }
    }

    private static double monitoredCores(LocalStack stack, Path folder) throws Exception {
        PostgresAddress database = stack.postgres();
        new OutboxTable(database).execute("ALTER ROLE outbox_monitor PASSWORD '" + WatchedPipeline.SECRET + "'");
        Path settings = Files.writeString(folder.resolve("monitor.properties"), """
                sample.interval=1s
                http.port=0
                state.file=%s
                databases=shop
                database.shop.jdbc.url=jdbc:postgresql://%s:%d/%s
                database.shop.password=${env:%s}
                database.shop.slots=outbox
                database.shop.slot.outbox.connector=main/outbox
                connect.clusters=main
                connect.main.url=%s
                """.formatted(
                        folder.resolve("state"),
                        database.host(),
                        database.port(),
                        database.database(),
                        WatchedPipeline.PASSWORD,
                        stack.connectUrl()));
        ProcessHandle worker = ProcessHandle.of(stack.connectProcess().pid()).orElseThrow();
        try (MonitorProcess monitor = MonitorProcess.start(settings, folder.resolve("monitor.log"))) {
            // A monitor that has just started reads the offset until it has seen the slot follow it.
            for (int window = 1; window <= WARM_UP_WINDOWS; window++) {
                System.out.printf("Warm-up %d: %.1f %% of a core%n", window, cores(worker, WINDOW) * 100);
            }
            double cores = cores(worker, WINDOW.multipliedBy(2));
            assertThat(TestMonitors.json(monitor.url(), "/api/status").findValuesAsText("state"))
                    .contains("OK");
            return cores;
        }
    }

    private static double cores(ProcessHandle worker, Duration window) throws InterruptedException {
        Duration before = worker.info().totalCpuDuration().orElseThrow();
        Thread.sleep(window.toMillis());
        return (double) worker.info()
                        .totalCpuDuration()
                        .orElseThrow()
                        .minus(before)
                        .toMillis()
                / window.toMillis();
    }

    private static long medianRestartMillis(LocalStack stack) {
        return Stream.generate(() -> restartMillis(stack))
                .limit(3)
                .sorted()
                .toList()
                .get(1);
    }

    private static long restartMillis(LocalStack stack) {
        long begin = System.nanoTime();
        ConnectCalls.startTask(stack, () -> stack.connect().restart(OutboxPipeline.CONNECTOR, false), AT_MOST);
        return Duration.ofNanos(System.nanoTime() - begin).toMillis();
    }

    private static long topicBytes(Admin admin) throws Exception {
        return admin.describeLogDirs(List.of(1)).allDescriptions().get().values().stream()
                .flatMap(folders -> folders.values().stream())
                .mapToLong(folder -> requireNonNull(folder.replicaInfos().get(new TopicPartition(TOPIC, 0)))
                        .size())
                .sum();
    }

    private static void write(LocalStack stack, long records, String compression) throws Exception {
        Map<String, Object> settings = Map.of("compression.type", compression, "batch.size", 65_536, "linger.ms", 20);
        try (var producer = TestKafka.of(stack).producer(settings)) {
            for (long n = 1; n <= records; n++) {
                Future<RecordMetadata> sent = producer.send(new ProducerRecord<>(
                        TOPIC,
                        "[\"outbox\",{\"server\":\"former\"}]",
                        "{\"lsn_proc\":" + n + ",\"messageType\":\"INSERT\",\"lsn_commit\":" + n + ",\"lsn\":" + n
                                + ",\"txId\":1000,\"ts_usec\":1767225600000000}"));
                if (n % 2_000_000 == 0 || n == records) {
                    System.out.printf("Offsets written: %,d%n", sent.get().offset());
                }
            }
        }
    }
}
