package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Strict order while one event in a hundred is invalid, an operator redrives, and the worker and the database are killed. */
record HoldFaults(FaultStack stack, Profile profile) {

    private static final int AGGREGATES = 50;
    private static final String TOPIC = "outbox.event.held";

    /** One version of every aggregate. Every other invalid event has no type. */
    private static final String WRITE = """
            INSERT INTO outbox (aggregate_type, aggregate_id, payload, headers)
            SELECT CASE fault WHEN 0 THEN '' ELSE 'held' END, key, '%1$s', CASE fault WHEN 1 THEN '[]'::jsonb END
            FROM generate_series(1, %2$s) AS key, abs(hashtext(key || ' %1$s') %% 200) AS fault""";

    void assertNoGapAfter(int workerKills) throws Exception {
        new OutboxTable(stack.stack().postgres()).dropAllChecks();
        stack.deployAnew(Map.of("transforms.outbox.on.invalid.event", "hold"));
        // The redrives must not depend on the worker that is being killed.
        Path config = Files.writeString(
                stack.stack().workFolder().resolve("hold.json"),
                profile.configuration(Map.of("transforms.outbox.on.invalid.event", "hold")));
        Map<String, List<Integer>> arrived = new HashMap<>();
        AtomicInteger versions = new AtomicInteger();
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
        try (KafkaConsumer<String, String> consumer = consumer()) {
            Future<?> writer = threads.scheduleWithFixedDelay(() -> write(versions), 0, 200, TimeUnit.MILLISECONDS);
            Future<?> operator = threads.scheduleWithFixedDelay(() -> redrive(config), 0, 700, TimeUnit.MILLISECONDS);
            for (int kill = 0; kill < workerKills; kill++) {
                awaitRelease();
                FaultStack.killAndStart(stack.worker());
            }
            awaitRelease();
            synchronized (versions) {
                FaultStack.killAndStart(stack.postgres());
            }
            awaitRelease();
            assertThat(writer.cancel(false)).as("the writer never failed").isTrue();

            await().pollInSameThread().atMost(SOON).until(() -> {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(record -> arrived.computeIfAbsent(record.key(), key -> new ArrayList<>())
                                .add(Integer.valueOf(record.value())));
                return arrived.values().stream()
                                        .filter(seen -> seen.contains(versions.get()))
                                        .count()
                                == AGGREGATES
                        && stack.text("SELECT count(*) FROM outbox_held").equals("0");
            });
            assertThat(operator).isNotDone();
        } finally {
            threads.shutdownNow();
        }

        List<Integer> all = IntStream.rangeClosed(1, versions.get()).boxed().toList();
        assertThat(arrived)
                .allSatisfy((key, seen) -> assertThat(
                                profile == Profile.EXACTLY_ONCE
                                        ? seen
                                        : seen.stream().distinct().toList())
                        .isEqualTo(all));
        System.out.printf(
                "%s: %s events, %s records, %s letters%n",
                profile.label(),
                all.size() * AGGREGATES,
                arrived.values().stream().mapToInt(List::size).sum(),
                stack.text("SELECT count(*) FROM outbox_dead_letter"));
    }

    /** Returns while the current task has followers on their way to Kafka, and has committed some steps. */
    private void awaitRelease() throws SQLException {
        String before = stack.text("SELECT max(committed_step) FROM outbox_hold_reader");
        await().atMost(SOON)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> stack.text(
                                "SELECT count(*) > 0 FROM outbox_held, outbox_hold_reader WHERE removed_step > committed_step AND committed_step > greatest(first_step, "
                                        + before + ")")
                        .equals("t"));
    }

    private void write(AtomicInteger versions) {
        synchronized (versions) {
            try {
                stack.execute(WRITE.formatted(versions.incrementAndGet(), AGGREGATES));
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** A run that a kill interrupts is repeated by the next. */
    private void redrive(Path config) {
        Outboxctl.run(
                Map.of(
                        "JDBC_URL",
                        stack.stack().postgres().jdbcUrl(),
                        "KAFKA_BOOTSTRAP_SERVERS",
                        stack.stack().bootstrapServers()),
                "deadletters",
                "redrive",
                "--all",
                "--yes",
                "--set=aggregate_type=held",
                "--set-null=headers",
                "--connector-config=" + config);
    }

    private KafkaConsumer<String, String> consumer() {
        KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        stack.stack().bootstrapServers(),
                        "group.id",
                        "held",
                        "auto.offset.reset",
                        "earliest",
                        "isolation.level",
                        "read_committed",
                        "max.poll.records",
                        100_000),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.subscribe(List.of(TOPIC));
        return consumer;
    }
}
