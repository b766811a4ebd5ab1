package io.outboxcdc.boot;

import io.outboxcdc.sql.SqlScripts;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Listeners with workers, each in its own JVM, while processes die, partitions move, and the database fails over with lost commits. */
@Tag("faults")
@ExtendWith(Broker.Shutdown.class)
class WorkersFaultIT {

    private static final int EVENTS = 20_000;
    private static final int KEYS = 100;
    private static final String TOPIC = "workers-fault";

    private final List<Program> instances = new ArrayList<>();

    @TempDir
    private Path folder;

    static final class Main {
        private final Set<Integer> failed = ConcurrentHashMap.newKeySet();
        private final JdbcTemplate jdbc;

        Main(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        /** One event in a hundred fails once in each process, after it has written. */
        @KafkaListener(topics = TOPIC, groupId = TOPIC, containerFactory = "inboxContainerFactory")
        void on(String payload) {
            int number = Integer.parseInt(payload);
            jdbc.update("INSERT INTO effect VALUES (?)", number);
            if (number % 101 == 0 && failed.add(number)) {
                throw new IllegalStateException("planned");
            }
        }

        public static void main(String[] arguments) {
            Application.on(
                            arguments[0],
                            Application.WITHOUT_JPA,
                            "spring.flyway.enabled=false",
                            "spring.kafka.bootstrap-servers=" + arguments[1],
                            "spring.kafka.consumer.properties.session.timeout.ms=6000",
                            "spring.kafka.consumer.properties.heartbeat.interval.ms=500",
                            "spring.datasource.hikari.connection-timeout=1000",
                            "outbox.inbox.workers=4",
                            "outbox.inbox.retry.initial-delay=20ms")
                    .sources(Main.class)
                    .run();
        }
    }

    @Test
    void eachEffectHappensOnceAndInOrderPerKey() throws Exception {
        String servers = Broker.with();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 4, (short) 1))).all().get();
        }
        createPrimaryAndCopy();
        try (EmbeddedPostgres primary = server("primary");
                EmbeddedPostgres standby = server("standby")) {
            JdbcTemplate first = Postgres.jdbc(primary.getJdbcUrl("postgres", "postgres"));
            JdbcTemplate second = Postgres.jdbc(standby.getJdbcUrl("postgres", "postgres"));
            follow(second, "host=127.0.0.1 user=postgres port=" + primary.getPort());
            String url =
                    "jdbc:postgresql://127.0.0.1:%d,127.0.0.1:%d/postgres?user=postgres&targetServerType=primary&hostRecheckSeconds=1"
                            .formatted(primary.getPort(), standby.getPort());

            startInstance(url, servers);
            send(servers, 0, 4_000);
            awaitEffects(first, 1_000);
            startInstance(url, servers);
            send(servers, 4_000, 8_000);
            awaitEffects(first, 5_000);
            instances.get(0).process().destroyForcibly().waitFor();
            startInstance(url, servers);

            // The standby misses both stored messages and effects.
            awaitEffects(second, 6_000);
            follow(second, "");
            await().atMost(Program.PATIENCE)
                    .until(() ->
                            second.queryForList("TABLE pg_stat_wal_receiver").isEmpty());
            send(servers, 8_000, 14_000);
            awaitEffects(first, 10_000);
            primary.close();
            second.execute("SELECT pg_promote()");

            send(servers, 14_000, EVENTS);
            awaitEffects(second, 12_000);
            startInstance(url, servers);
            instances.get(1).process().destroyForcibly().waitFor();
            awaitEffects(second, 16_000);
            instances.get(2).close();
            awaitEffects(second, EVENTS);
            await().atMost(Program.PATIENCE)
                    .until(() -> second.queryForList("SELECT 1 FROM inbox_message LIMIT 1")
                            .isEmpty());

            assertThat(second.queryForList(
                            "SELECT number FROM effect ORDER BY number % " + KEYS + ", seq", Integer.class))
                    .isEqualTo(IntStream.range(0, EVENTS)
                            .boxed()
                            .sorted(Comparator.comparingInt(number -> number % KEYS))
                            .toList());
            assertThat(instances.get(1).output() + instances.get(2).output())
                    .contains("INBOX_REWOUND", "IllegalStateException");
        } finally {
            instances.forEach(instance -> instance.process().destroyForcibly());
        }
    }

    private void createPrimaryAndCopy() throws Exception {
        try (EmbeddedPostgres server = server("primary");
                Connection connection = server.getPostgresDatabase().getConnection();
                Statement statement = connection.createStatement()) {
            SqlScripts.bundled().only("70_inbox.sql").applyTo(connection);
            statement.execute("CREATE TABLE effect (number int, seq bigserial)");
        }
        try (Program copy = Program.start(folder, Map.of(), "cp", "-a", "primary", "standby")) {
            copy.assertSucceeds();
        }
        Files.createFile(folder.resolve("standby/standby.signal"));
    }

    private EmbeddedPostgres server(String name) throws IOException {
        return EmbeddedPostgres.builder()
                .setDataDirectory(folder.resolve(name))
                .setCleanDataDirectory(false)
                .setPGStartupWait(Duration.ofMinutes(2))
                .start();
    }

    private static void follow(JdbcTemplate standby, String primary) {
        standby.execute("ALTER SYSTEM SET primary_conninfo = '" + primary + "'");
        standby.execute("SELECT pg_reload_conf()");
    }

    private void startInstance(String url, String servers) throws IOException {
        instances.add(Program.start(
                folder,
                Map.of(),
                Program.JAVA,
                "-Xmx256m",
                "-cp",
                Program.classPath(),
                Main.class.getName(),
                url,
                servers));
    }

    private static void send(String servers, int from, int to) {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
            List<Future<?>> sent = new ArrayList<>();
            for (int number = from; number < to; number++) {
                var record = new ProducerRecord<>(TOPIC, "k" + number % KEYS, Integer.toString(number));
                record.headers().add("id", ("event" + number).getBytes(StandardCharsets.UTF_8));
                sent.add(producer.send(record));
            }
            assertThat(sent).allSatisfy(future -> assertThat(future).succeedsWithin(Program.PATIENCE));
        }
    }

    private static void awaitEffects(JdbcTemplate database, int count) {
        await().atMost(Program.PATIENCE)
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> assertThat(database.queryForObject("SELECT count(*) FROM effect", Integer.class))
                        .isGreaterThanOrEqualTo(count));
    }
}
