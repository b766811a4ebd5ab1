package io.outboxcdc.boot;

import com.jayway.jsonpath.JsonPath;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.support.TransactionTemplate;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Concurrent JPA writers that take no lock of their own, against {@code outboxctl up} and {@code outboxctl replay}. */
@Tag("full")
@Tag("alone")
class ReplayOrderIT {

    private static final String OUTBOXCTL =
            Path.of("../../outboxctl").toAbsolutePath().toString();
    private static final int WRITERS = 8;
    private static final int AGGREGATES = 30;
    private static final int EVENTS = 1_200;

    @ParameterizedTest
    @ValueSource(strings = {"off", "on"})
    void aReplayHasTheOrderOfLiveDelivery(String trackCommitTimestamp, @TempDir Path folder) throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.builder()
                .setServerConfig("wal_level", "logical")
                .setServerConfig("track_commit_timestamp", trackCommitTimestamp)
                .setServerConfig("outbox.writers_lock", "on")
                .setPGStartupWait(Program.PATIENCE)
                .start()) {
            String url = postgres.getJdbcUrl("postgres", "postgres");
            try (Program pipeline = Program.start(folder, Map.of(), OUTBOXCTL, "up", "--apply-sql", "--jdbc-url", url);
                    var consumer = consumer(pipeline.awaitOutput("KAFKA_BOOTSTRAP_SERVERS=(.*)\\n"))) {
                write(url);
                consumer.subscribe(List.of("outbox.event.account"));
                Map<String, List<String>> live = read(consumer);

                try (Program replay = Program.start(
                        folder, Map.of("JDBC_URL", url), OUTBOXCTL, "replay", "--aggregate-type=account", "--yes")) {
                    replay.assertSucceeds();
                }

                assertThat(read(consumer)).hasSize(AGGREGATES).isEqualTo(live);
                live.forEach((id, names) -> assertThat(names)
                        .doesNotHaveDuplicates()
                        .endsWith(Postgres.jdbc(url)
                                .queryForObject("SELECT name FROM account WHERE id = ?::int", String.class, id)));
            }
        }
    }

    private static void write(String url) throws Exception {
        Postgres.jdbc(url)
                .execute(Account.TABLE + "; INSERT INTO account SELECT generate_series(1, " + AGGREGATES + ")");
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
        try (var context = Application.on(url, "spring.flyway.enabled=false")
                .sources(Account.Repositories.class)
                .run()) {
            Account.Accounts accounts = context.getBean(Account.Accounts.class);
            Random random = new Random(1);
            List<Callable<Account>> updates = new ArrayList<>();
            for (int n = 0; n < EVENTS; n++) {
                int id = 1 + random.nextInt(AGGREGATES);
                String name = "name " + n;
                updates.add(() -> context.getBean(TransactionTemplate.class)
                        .execute(status -> accounts.save(
                                accounts.findById(id).orElseThrow().rename(name))));
            }
            for (Future<Account> update : writers.invokeAll(updates)) {
                update.get();
            }
        } finally {
            writers.shutdown();
        }
    }

    private static KafkaConsumer<String, String> consumer(String servers) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        servers,
                        "group.id",
                        "test",
                        "auto.offset.reset",
                        "earliest",
                        "isolation.level",
                        "read_committed",
                        "allow.auto.create.topics",
                        "false",
                        "metadata.max.age.ms",
                        "1000"),
                new StringDeserializer(),
                new StringDeserializer());
    }

    private static Map<String, List<String>> read(KafkaConsumer<String, String> consumer) {
        Map<String, List<String>> names = new HashMap<>();
        await().pollInSameThread().atMost(Program.PATIENCE).until(() -> {
            consumer.poll(Duration.ofMillis(200))
                    .forEach(record -> names.computeIfAbsent(record.key(), key -> new ArrayList<>())
                            .add(JsonPath.read(record.value(), "$.name")));
            return names.values().stream().mapToInt(List::size).sum() >= EVENTS;
        });
        return names;
    }
}
