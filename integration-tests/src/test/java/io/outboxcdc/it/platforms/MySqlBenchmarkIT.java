package io.outboxcdc.it.platforms;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.platforms.MySqlServer.Flavor;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.stack.JvmProfile;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static io.outboxcdc.it.platforms.MySqlPipeline.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Drains the same MariaDB backlogs with our router and Debezium's. All other settings are the shipped ones, with one partition. */
@Tag("benchmark")
@RequiresProgram({"mariadbd", "mariadb"})
class MySqlBenchmarkIT {

    private static final int BACKLOG = Integer.getInteger("bench.events", 60_000);
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 3);
    private static final List<String> ROUTERS = List.of("ours", "stock");

    @Test
    void drain(@TempDir Path folder) throws Exception {
        try (MySqlPipeline pipeline = new MySqlPipeline(Flavor.MARIADB, folder)) {
            pipeline.start(JvmProfile.THROUGHPUT);
            ConnectClient connect = pipeline.stack().connect();
            pipeline.server.sql("SET GLOBAL sync_binlog = 0, innodb_flush_log_at_trx_commit = 0;" + insert(-1, 0));
            ROUTERS.forEach(router -> connect.put(router, settings(pipeline, router)));
            ROUTERS.forEach(router -> pipeline.awaitIds(router, 1));
            // A connector that has not stored a streaming offset would repeat its snapshot.
            pipeline.server.sql(insert(-2, -1));
            ROUTERS.forEach(router -> pipeline.awaitIds(router, 2));
            ROUTERS.forEach(connect::stop);
            try (Admin admin = TestStacks.admin(pipeline.stack().bootstrapServers())) {
                ROUTERS.forEach(router -> awaitStopped(connect, router));
                for (int round = 0; round <= ROUNDS; round++) {
                    pipeline.server.sql(IntStream.range(round * BACKLOG / 10, (round + 1) * BACKLOG / 10)
                            .mapToObj(n -> insert(n * 10, n * 10 + 10).replace("no topic", "Order"))
                            .collect(Collectors.joining()));
                    for (int turn = 0; turn < 2; turn++) {
                        String router = ROUTERS.get((round + turn) % 2);
                        System.out.printf(
                                "Drain, %s, %s: %.0f events/s%n",
                                round == 0 ? "warm-up" : "round " + round, router, rate(connect, admin, router));
                    }
                }
            }
        }
    }

    /** From the first to the last record in Kafka. */
    private static double rate(ConnectClient connect, Admin admin, String router) throws Exception {
        TopicPartition partition = new TopicPartition(router, 0);
        Callable<Long> end = () -> admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
        var poll = await().pollInterval(Duration.ofMillis(20)).atMost(Duration.ofMinutes(1));
        long before = end.call();
        connect.resume(router);
        long first = poll.until(end, offset -> offset > before);
        long start = System.nanoTime();
        long last = poll.until(end, offset -> offset >= before + BACKLOG);
        double seconds = (System.nanoTime() - start) / 1e9;
        connect.stop(router);
        awaitStopped(connect, router);
        assertThat(end.call() - before).isEqualTo(BACKLOG);
        return (last - first) / seconds;
    }

    private static void awaitStopped(ConnectClient connect, String router) {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> connect.status(router).orElseThrow().tasks().isEmpty());
    }

    private static String settings(MySqlPipeline pipeline, String router) {
        Map<String, String> settings = new HashMap<>(pipeline.settings);
        if (router.equals("stock")) {
            settings.keySet().removeIf(key -> key.startsWith("transforms."));
            settings.putAll(Map.of(
                    "database.server.id",
                    "7",
                    "transforms.outbox.type",
                    "io.debezium.transforms.outbox.EventRouter",
                    "transforms.outbox.route.by.field",
                    "aggregate_type",
                    "transforms.outbox.table.field.event.key",
                    "aggregate_id",
                    "transforms.outbox.table.fields.additional.placement",
                    "event_type:header:eventType"));
        }
        settings.putAll(Map.of(
                "topic.prefix",
                router,
                "schema.history.internal.kafka.topic",
                router + "-history",
                "topic.creation.default.partitions",
                "1",
                "transforms.outbox.route.topic.replacement",
                router));
        return ConnectorVariant.json(settings);
    }
}
