package io.outboxcdc.it.benchmarks;

import io.outboxcdc.it.fixture.MonitorProcess;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.stack.JvmProfile;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;

/** The CPU time that the audit adds to a monitor's process, beside the worker's, at 1,000 events/s over 300 partitions. */
@Tag("benchmark")
class AuditCpuBenchmarkIT {

    static final int TOPICS = 10;

    private static final int SECONDS = Integer.getInteger("audit.seconds", 80);

    @Test
    void theAuditUsesUnderAFifthOfTheWorkersCpu(@TempDir Path folder) throws Exception {
        try (OutboxPipeline pipeline = TestStacks.start(TestHome.options().withJvms(JvmProfile.THROUGHPUT));
                Connection database = pipeline.stack().postgres().connect()) {
            LocalStack stack = pipeline.stack();
            createTopics(stack);
            try (MonitorProcess monitor = startMonitor(stack, folder, "on");
                    MonitorProcess control = startMonitor(stack, folder, "off")) {
                double ratio = 0;
                for (String phase : List.of("Warm-up", "Measured")) {
                    long worker = -cpuMillis(stack.connectProcess().pid());
                    long audit = -cpuMillis(monitor.pid());
                    long sampling = -cpuMillis(control.pid());
                    double rate = write(database);
                    worker += cpuMillis(stack.connectProcess().pid());
                    audit += cpuMillis(monitor.pid());
                    sampling += cpuMillis(control.pid());
                    ratio = (double) (audit - sampling) / worker;
                    System.out.printf(
                            "%s: %.0f events/s, CPU of the monitor %d ms with the audit and %d ms without, of the worker %d ms, ratio %.3f; %s%n",
                            phase,
                            rate,
                            audit,
                            sampling,
                            worker,
                            ratio,
                            Sql.text(
                                    database,
                                    "SELECT format('%s verified, %s bytes per checkpoint', max(verified), max(pg_column_size(starts) + pg_column_size(ends))) FROM outbox_audit_mark"));
                }

                assertThat(Sql.number(database, "SELECT max(verified) FROM outbox_audit_mark"))
                        .as(monitor.log())
                        .isGreaterThan(1000L * SECONDS);
                assertThat(Sql.number(database, "SELECT max(missing + unverified) FROM outbox_audit_mark"))
                        .isZero();
                assertThat(ratio).isLessThan(0.2);
            }
        }
    }

    static void createTopics(LocalStack stack) throws Exception {
        TestKafka.of(stack)
                .createTopics(IntStream.range(0, TOPICS)
                        .mapToObj(n -> new NewTopic("outbox.event.type" + n, 300 / TOPICS, (short) 1))
                        .toList());
    }

    /** Returns the events per second. */
    private static double write(Connection database) throws Exception {
        long begin = System.nanoTime();
        for (int n = 1; n <= SECONDS * 100; n++) {
            Sql.execute(
                    database,
                    "INSERT INTO outbox (aggregate_type, aggregate_id, payload)"
                            + " SELECT 'type' || n % ?, gen_random_uuid(), to_jsonb(repeat(md5(random()::text), 7)) FROM generate_series(1, 10) n",
                    TOPICS);
            TimeUnit.NANOSECONDS.sleep(begin + Duration.ofMillis(10L * n).toNanos() - System.nanoTime());
        }
        return SECONDS * 1e12 / (System.nanoTime() - begin);
    }

    private static MonitorProcess startMonitor(LocalStack stack, Path parent, String audit) throws Exception {
        Path folder = Files.createDirectory(parent.resolve(audit));
        PostgresAddress database = stack.postgres();
        new OutboxTable(database).execute("ALTER ROLE outbox_monitor PASSWORD '" + WatchedPipeline.SECRET + "'");
        Path settings = Files.writeString(folder.resolve("monitor.properties"), """
                http.port=0
                state.file=%s
                databases=shop
                database.shop.jdbc.url=jdbc:postgresql://%s:%d/%s
                database.shop.password=${env:PASSWORD}
                database.shop.audit.enabled=%s
                database.shop.slots=outbox
                database.shop.slot.outbox.connector=main/outbox
                connect.clusters=main
                connect.main.url=%s
                connect.main.kafka.bootstrap.servers=%s
                """.formatted(
                        folder.resolve("state"),
                        database.host(),
                        database.port(),
                        database.database(),
                        audit,
                        stack.connectUrl(),
                        stack.bootstrapServers()));
        // Overrides the fixture's options with the compiler and collector of the monitor's image.
        return MonitorProcess.start(
                TestHome.path(),
                settings,
                folder.resolve("monitor.log"),
                Map.of(
                        "PASSWORD",
                        WatchedPipeline.SECRET,
                        "_JAVA_OPTIONS",
                        "-Xmx256m -XX:TieredStopAtLevel=4 -XX:+UseSerialGC"));
    }

    private static long cpuMillis(long pid) {
        return ProcessHandle.of(pid)
                .orElseThrow()
                .info()
                .totalCpuDuration()
                .orElseThrow()
                .toMillis();
    }
}
