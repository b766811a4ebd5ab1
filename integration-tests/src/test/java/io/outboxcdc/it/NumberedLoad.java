package io.outboxcdc.it;

import io.outboxcdc.stack.PostgresAddress;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Two writers whose transactions each add the next number to 16 aggregates, so every transaction spans shards. */
final class NumberedLoad implements AutoCloseable {

    private static final int AGGREGATES = 16;
    private static final Duration SOON = Duration.ofMinutes(2);

    private final String type;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<Integer>> writers = new ArrayList<>();
    private final AtomicInteger transactions = new AtomicInteger();
    private volatile boolean stopped;

    NumberedLoad(PostgresAddress database, String type) {
        this.type = type;
        List.of(0, 1).forEach(writer -> writers.add(threads.submit(() -> write(database, writer))));
    }

    void awaitProgress() {
        int before = transactions.get();
        await().atMost(SOON).until(() -> transactions.get() > before + 40);
    }

    /** Stops writing, and expects each aggregate's numbers in Kafka once and in order. */
    void assertDelivered(Topics topics) throws Exception {
        close();
        Map<String, List<String>> expected = new HashMap<>();
        for (int key = 0; key < writers.size() * AGGREGATES; key++) {
            expected.put(
                    String.valueOf(key),
                    IntStream.range(0, writers.get(key / AGGREGATES).get())
                            .mapToObj(String::valueOf)
                            .toList());
        }
        Map<String, List<String>> found = new HashMap<>();
        await().atMost(SOON)
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        () -> topics.records("outbox.event." + type),
                        records -> records.size() >= transactions.get() * AGGREGATES)
                .forEach(record -> found.computeIfAbsent(new String(record.key(), UTF_8), key -> new ArrayList<>())
                        .add(new String(record.value(), UTF_8)));
        assertThat(found).isEqualTo(expected);
        System.out.println(type + ": " + transactions.get() * AGGREGATES + " events arrived once and in order");
    }

    @Override
    public void close() {
        stopped = true;
        threads.shutdown();
    }

    private int write(PostgresAddress database, int writer) throws SQLException {
        int number = 0;
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            while (!stopped) {
                statement.execute(
                        "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) SELECT gen_random_uuid(), '%s', %s + n, '%s' FROM generate_series(0, %s) n"
                                .formatted(type, writer * AGGREGATES, number++, AGGREGATES - 1));
                transactions.incrementAndGet();
                // Paces the load, which would otherwise starve the workers.
                statement.execute("SELECT pg_sleep(0.03)");
            }
        }
        return number;
    }
}
