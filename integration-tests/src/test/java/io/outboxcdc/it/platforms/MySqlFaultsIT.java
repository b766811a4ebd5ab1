package io.outboxcdc.it.platforms;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.FailedTask;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.platforms.MySqlPipeline.Message;
import io.outboxcdc.it.platforms.MySqlServer.Flavor;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.stack.JvmProfile;
import io.outboxcdc.stack.StackProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.outboxcdc.it.platforms.MySqlPipeline.EVENTS;
import static io.outboxcdc.it.platforms.MySqlPipeline.LETTERS;
import static io.outboxcdc.it.platforms.MySqlPipeline.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Compares Kafka with the committed rows after crashes, a reconnect, a purged binlog and a refused write. */
@Tag("full")
@RequiresProgram({"mariadbd", "mariadb"})
class MySqlFaultsIT {

    private static final int ROUND = 5_000;

    @TempDir
    private Path folder;

    @Test
    void mariaDbLosesNothing() throws Exception {
        losesNothing(Flavor.MARIADB);
    }

    @Test
    void mySqlLosesNothing() throws Exception {
        losesNothing(Flavor.MYSQL);
    }

    @Test
    void anEventThatItsTopicRefusesKeepsItsPlaceOnceTheLimitIsRaised() throws Exception {
        try (MySqlPipeline pipeline = new MySqlPipeline(Flavor.MARIADB, folder)) {
            pipeline.start(JvmProfile.QUICK_START);
            pipeline.server.sql(insert(0, 1));
            pipeline.deploy();
            pipeline.awaitIds(EVENTS, 1);
            TestKafka.of(pipeline.stack()).configure(EVENTS, "max.message.bytes", "50000");

            pipeline.server.sql(aTransactionWithALargeEvent());

            assertOrderOnceTheLimitIsRaised(pipeline);
        }
    }

    @Test
    void aRowOfTheSnapshotThatItsTopicRefusesKeepsItsPlaceToo() throws Exception {
        try (MySqlPipeline pipeline = new MySqlPipeline(Flavor.MARIADB, folder)) {
            pipeline.start(JvmProfile.QUICK_START);
            TestKafka.of(pipeline.stack()).createTopic(EVENTS, Map.of("max.message.bytes", "50000"));
            pipeline.server.sql(insert(0, 1) + aTransactionWithALargeEvent());

            // deploy would refuse the topic's limit.
            pipeline.stack().connect().put("outbox", ConnectorVariant.json(pipeline.settings));

            assertOrderOnceTheLimitIsRaised(pipeline);
        }
    }

    private static String aTransactionWithALargeEvent() {
        // Compression must not bring it below the limit.
        String text =
                Stream.generate(() -> UUID.randomUUID().toString()).limit(3_000).collect(Collectors.joining());
        String large = insert(5, 6).replace("REPEAT('x', 228)", "'" + text + "'");
        // The next event of its aggregate comes directly after it, and so is in the producer when Kafka refuses.
        return "BEGIN;" + insert(1, 5) + large + insert(55, 56) + insert(6, 55) + insert(56, 99) + "COMMIT;";
    }

    private static void assertOrderOnceTheLimitIsRaised(MySqlPipeline pipeline) throws Exception {
        ConnectClient connect = pipeline.stack().connect();
        assertThat(FailedTask.awaitCause(connect, "outbox")).contains("RecordTooLargeException");
        TestKafka.of(pipeline.stack()).configure(EVENTS, "max.message.bytes", "1000000");
        connect.restart("outbox", false);
        await().atMost(TestStacks.SOON)
                .until(() -> connect.status("outbox").orElseThrow().isRunning());

        assertThat(firstCopies(pipeline.awaitIds(EVENTS, 99))).isEqualTo(byAggregate(IntStream.range(0, 99)));
    }

    private void losesNothing(Flavor flavor) throws Exception {
        try (MySqlPipeline pipeline = new MySqlPipeline(flavor, folder)) {
            pipeline.start(JvmProfile.QUICK_START);
            pipeline.server.sql(insert(0, ROUND));
            // Reconnects after seconds instead of a minute.
            pipeline.settings.put("connect.keep.alive.interval.ms", "4000");
            pipeline.deploy();
            assertDelivered(pipeline, ROUND);

            StackProcess worker = pipeline.stack().connectProcess();
            StackProcess broker = pipeline.stack().kafkaProcess();
            crashWhileWriting(pipeline, ROUND, worker::kill, worker::start);
            crashWhileWriting(pipeline, 2 * ROUND, broker::kill, broker::start);
            crashWhileWriting(pipeline, 3 * ROUND, pipeline.server::close, pipeline.server::start);
            pauseWithinATransaction(pipeline, 4 * ROUND, 7 * ROUND);
            recoversFromAPurge(pipeline, 7 * ROUND);
        }
    }

    private interface Restart {
        void run() throws Exception;
    }

    private static void crashWhileWriting(MySqlPipeline pipeline, int from, Runnable kill, Restart restart)
            throws Exception {
        int to = from + ROUND;
        FutureTask<String> writer = new FutureTask<>(() -> pipeline.server.sql(transactions(from, to)));
        new Thread(writer).start();
        pipeline.awaitIds(LETTERS, from / 100 + 10);
        assertThat(writer).isNotDone();
        kill.run();
        restart.run();
        await().atMost(Duration.ofMinutes(1)).until(writer::isDone);
        // The writer fails with the database, and resumes after the last committed row.
        pipeline.server.sql(transactions(Integer.parseInt(pipeline.server.sql("SELECT count(*) FROM outbox")), to));
        assertDelivered(pipeline, to);
    }

    private static String transactions(int from, int to) {
        return IntStream.iterate(from, n -> n < to, n -> n + 50)
                .mapToObj(n -> "BEGIN;" + insert(n, n + 10) + "DO SLEEP(0.06);" + insert(n + 10, n + 50) + "COMMIT;")
                .collect(Collectors.joining());
    }

    /** The transaction overfills the connector's queue, and the blocked binlog client then considers its connection lost. */
    private static void pauseWithinATransaction(MySqlPipeline pipeline, int from, int to) throws Exception {
        ConnectClient connect = pipeline.stack().connect();
        connect.pause("outbox");
        await().until(() -> connect.status("outbox")
                .orElseThrow()
                .tasks()
                .get(0)
                .state()
                .name()
                .equals("PAUSED"));
        Path log = pipeline.stack().connectProcess().log();
        int logged = Files.readString(log).length();

        pipeline.server.sql("BEGIN;" + insert(from, from + 10) + "SAVEPOINT s;" + insert(from + 10, to) + "COMMIT;");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> Files.readString(log).indexOf("Trying to restore lost connection", logged) > 0);
        connect.resume("outbox");

        assertDelivered(pipeline, to);
    }

    private static void recoversFromAPurge(MySqlPipeline pipeline, int from) throws Exception {
        ConnectClient connect = pipeline.stack().connect();
        connect.stop("outbox");
        // The restart ends the server's thread for the connector, which would keep its file from being purged.
        pipeline.server.close();
        pipeline.server.start();
        pipeline.server.sql(insert(from, from + 100) + "FLUSH BINARY LOGS;");
        await().atMost(Duration.ofSeconds(30))
                .until(() -> pipeline.server
                                .sql("PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY; SHOW BINARY LOGS")
                                .lines()
                                .count()
                        == 1);
        pipeline.server.sql(insert(from + 100, from + 200));

        connect.resume("outbox");
        await().atMost(Duration.ofSeconds(45))
                .until(() -> connect.status("outbox").orElseThrow().hasFailed());
        assertThat(pipeline.read(EVENTS)).noneMatch(event -> Integer.parseInt(event.id()) >= from);

        connect.stop("outbox");
        connect.deleteOffsets("outbox");
        connect.resume("outbox");
        assertDelivered(pipeline, from + 200);
    }

    private static void assertDelivered(MySqlPipeline pipeline, int rows) {
        assertThat(firstCopies(pipeline.awaitIds(LETTERS, rows / 100)))
                .isEqualTo(byAggregate(IntStream.range(0, rows).filter(MySqlPipeline::isInvalid)));
        assertThat(firstCopies(pipeline.awaitIds(EVENTS, rows - rows / 100)))
                .isEqualTo(byAggregate(IntStream.range(0, rows).filter(n -> !MySqlPipeline.isInvalid(n))));
    }

    private static Map<Integer, List<Integer>> firstCopies(List<Message> messages) {
        return byAggregate(messages.stream()
                .mapToInt(message -> Integer.parseInt(message.id()))
                .distinct());
    }

    private static Map<Integer, List<Integer>> byAggregate(IntStream numbers) {
        return numbers.boxed().collect(Collectors.groupingBy(n -> n % 50));
    }
}
