package io.outboxcdc.it.benchmarks;

import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.sql.internal.task.Jdbc;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Measures PostgreSQL's CPU time while a relay publishes five events a second, first alone and then beside {@code -Drelay.backlog} events
 * of a missing topic. An event's wait lasts from its INSERT until the relay has marked it. {@code -Drelay.home} selects another build.
 */
@Tag("benchmark")
@EnabledOnOs(OS.LINUX)
class RelayBlockedBenchmarkIT {

    private static final int BACKLOG = Integer.getInteger("relay.backlog", 400_000);
    private static final int SECONDS = Integer.getInteger("relay.seconds", 30);
    private static final int WARM_UP_SECONDS = 10;
    private static final int RATE = 5;
    private static final int AGGREGATES = 20;
    private static final String TOPIC = "outbox.event.healthy";

    private int written;

    @Test
    void aBlockedBacklogCostsTheDatabaseLittle(@TempDir Path folder) throws Exception {
        Path home = Path.of(System.getProperty("relay.home", TestHome.path().toString()));
        try (RelayStack stack = RelayStack.start(folder);
                Connection writer = stack.connect();
                Topics topics = new Topics(stack.parts().bootstrapServers())) {
            TestKafka.of(stack.parts()).createTopic(TOPIC, Map.of());
            TestKafka.of(stack.parts()).createTopic("outbox.relay", Map.of());
            try (RelayProcess relay = RelayProcess.start(
                    home,
                    folder,
                    "relay",
                    TestStacks.jdbcUrl(stack.parts().postgres()),
                    stack.parts().bootstrapServers(),
                    Map.of("topics.create", "false", "lease.duration.ms", "10000"))) {
                relay.awaitReady().awaitMetric("outbox_relay_shards", 4);
                measure("Alone", stack, writer, relay, SECONDS / 2);

                Jdbc.execute(writer, """
                        INSERT INTO outbox (aggregate_type, aggregate_id, payload)
                        SELECT 'missing', n, to_jsonb(repeat(md5(n::text), 7) || lpad(n::text, 14))
                        FROM generate_series(1, ?) AS n""", BACKLOG);
                Jdbc.execute(writer, "VACUUM ANALYZE outbox");
                relay.awaitMetric("outbox_relay_blocked_aggregates", 4);
                measure("Beside " + BACKLOG + " blocked events", stack, writer, relay, SECONDS);
            }
            List<ConsumerRecord<byte[], byte[]>> records = topics.records(TOPIC);
            assertThat(records).hasSize(written);
            records.stream()
                    .collect(Collectors.groupingBy(
                            record -> new String(record.key(), UTF_8),
                            Collectors.mapping(
                                    record -> Integer.valueOf(new String(record.value(), UTF_8)), Collectors.toList())))
                    .forEach((key, numbers) -> assertThat(numbers).as(key).isSorted());
        }
    }

    private void measure(String name, RelayStack stack, Connection writer, RelayProcess relay, int seconds)
            throws Exception {
        write(writer, WARM_UP_SECONDS);
        int first = written;
        long begin = System.nanoTime();
        Duration cpu = cpuTime(stack);
        write(writer, seconds);
        double share = 100.0 * cpuTime(stack).minus(cpu).toNanos() / (System.nanoTime() - begin);
        await().atMost(SOON).until(() -> relay.metric("outbox_relay_published_total") >= written);

        String waits = stack.text("""
                SELECT format('median %%s ms, longest %%s ms', percentile_disc(0.5) WITHIN GROUP (ORDER BY wait), max(wait))
                FROM (SELECT round(extract(epoch FROM published_at - created_at) * 1000) AS wait FROM outbox
                    WHERE aggregate_type = 'healthy' AND event_type::int >= %s) AS events""".formatted(first));
        System.out.printf(Locale.ROOT, "%s: PostgreSQL used %.1f%% of a core; events waited %s%n", name, share, waits);
    }

    private void write(Connection writer, int seconds) throws SQLException, InterruptedException {
        long begin = System.nanoTime();
        for (int i = 1; i <= seconds * RATE; i++) {
            String number = String.valueOf(written);
            Jdbc.execute(
                    writer,
                    "INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload) VALUES ('healthy', ?, ?, ?::jsonb)",
                    String.valueOf(written++ % AGGREGATES),
                    number,
                    number);
            TimeUnit.NANOSECONDS.sleep(begin + TimeUnit.SECONDS.toNanos(i) / RATE - System.nanoTime());
        }
    }

    /** Includes the sessions that have ended, whose time Linux adds to their parent's. */
    private static Duration cpuTime(RelayStack stack) throws IOException, SQLException {
        String pid = stack.text("SELECT split_part(pg_read_file('postmaster.pid'), E'\\n', 1)");
        ProcessHandle server = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
        String stat = Files.readString(Path.of("/proc", pid, "stat"));
        // The fields cutime and cstime, in hundredths of a second.
        long ended = Arrays.stream(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1), 13, 15)
                .mapToLong(Long::parseLong)
                .sum();
        return Stream.concat(Stream.of(server), server.children())
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ofMillis(ended * 10), Duration::plus);
    }
}
