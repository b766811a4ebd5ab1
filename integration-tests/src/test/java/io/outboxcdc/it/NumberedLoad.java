package io.outboxcdc.it;

import io.outboxcdc.it.sql.ConstantWriters;
import io.outboxcdc.stack.PostgresAddress;

import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Two writers whose transactions each add the next number to 16 aggregates, so every transaction spans shards. */
final class NumberedLoad implements AutoCloseable {

    private static final int WRITERS = 2;
    private static final int AGGREGATES = 16;
    private static final Duration SOON = Duration.ofMinutes(2);

    private final String type;
    private final ConstantWriters writers;

    NumberedLoad(PostgresAddress database, String type) {
        this.type = type;
        this.writers = new ConstantWriters(database::connect, WRITERS, this::write);
    }

    void awaitProgress() {
        writers.awaitProgress();
        assertThat(writers.failures()).isEmpty();
    }

    /** Stops writing, and expects each aggregate's numbers in Kafka once and in order. */
    void assertDelivered(Topics topics) throws Exception {
        close();
        assertThat(writers.failures()).isEmpty();
        Map<String, List<String>> expected = new HashMap<>();
        for (int key = 0; key < WRITERS * AGGREGATES; key++) {
            expected.put(
                    String.valueOf(key),
                    IntStream.range(0, writers.writtenBy(key / AGGREGATES))
                            .mapToObj(String::valueOf)
                            .toList());
        }
        Map<String, List<String>> found = new HashMap<>();
        await().atMost(SOON)
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        () -> topics.records("outbox.event." + type),
                        records -> records.size() >= writers.written() * AGGREGATES)
                .forEach(record -> found.computeIfAbsent(new String(record.key(), UTF_8), key -> new ArrayList<>())
                        .add(new String(record.value(), UTF_8)));
        assertThat(found).isEqualTo(expected);
        System.out.println(type + ": " + writers.written() * AGGREGATES + " events arrived once and in order");
    }

    @Override
    public void close() {
        writers.close();
    }

    private void write(Statement statement, int writer, int number) throws SQLException {
        statement.execute(
                "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) SELECT gen_random_uuid(), '%s', %s + n, '%s' FROM generate_series(0, %s) n"
                        .formatted(type, writer * AGGREGATES, number, AGGREGATES - 1));
        // Paces the load, which would otherwise starve the workers.
        statement.execute("SELECT pg_sleep(0.03)");
    }
}
