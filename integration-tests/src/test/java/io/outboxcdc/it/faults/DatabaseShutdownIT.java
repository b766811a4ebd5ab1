package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.TestStacks;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A task that is not polled lets PostgreSQL shut down cleanly, and delivers everything afterwards. */
@Tag("full")
class DatabaseShutdownIT extends OperatedPipeline {
    @BeforeAll
    static void deploy() {
        pipeline.deployConnector();
    }

    @Test
    void whilePausedWithRoomInTheQueue() throws Exception {
        assertShutsDownDuringAPause(10);
    }

    @Test
    void whilePausedWithAFullQueue() throws Exception {
        assertShutsDownDuringAPause(40_000);
    }

    private static void assertShutsDownDuringAPause(int count) throws Exception {
        String type = "paused" + count;
        delivered(OutboxRow.of(type));
        assertThat(run(0, "pause").everything()).doesNotContain("warning");
        write(type, count);
        if (count > 10) {
            awaitBlockedReader();
        }

        TestStacks.restartDatabaseCleanly(pipeline.stack());

        run(0, "resume");
        assertDelivered(type);
    }

    @Test
    void whileKafkaHangs() throws Exception {
        delivered(OutboxRow.of("stalled"));
        pipeline.stack().kafkaProcess().freeze();
        try {
            write("stalled", 60_000);
            awaitBlockedReader();
            TestStacks.restartDatabaseCleanly(pipeline.stack());
        } finally {
            pipeline.stack().kafkaProcess().thaw();
        }

        assertDelivered("stalled");
    }

    @Test
    void pausingDebeziumsClassWarns() throws Exception {
        Map<String, String> stock = Map.of("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        try (RepairPipeline own = new RepairPipeline(pipeline.stack(), "stock", RepairPipeline.Layout.SHIPPED, stock)) {
            own.awaitRunning(own.shards.get(0));

            Map<String, String> environment = TestStacks.environment(own.stack, own.address.jdbcUrl());
            assertThat(Outboxctl.startWith(environment, "pause", "--connector=stock")
                            .expect(0, SOON)
                            .everything())
                    .contains("warning", "outboxctl stop --connector stock");
            own.stop(own.shards.get(0));
        }
    }

    private static void write(String type, int count) throws SQLException {
        outbox.execute(
                "INSERT INTO outbox (aggregate_type, aggregate_id, payload, created_at) SELECT '%s', '%s', to_jsonb(repeat('x', 1000)), clock_timestamp() FROM generate_series(1, %d)"
                        .formatted(type, OutboxRow.of(type).aggregateId(), count));
    }

    private static void awaitBlockedReader() {
        await().atMost(SOON)
                .during(Duration.ofSeconds(3))
                .until(() -> outbox.text(
                                "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'WalSenderWriteData' OR application_name LIKE 'Outbox stalled%'")
                        .equals("1"));
    }

    private static void assertDelivered(String type) throws SQLException {
        delivered(OutboxRow.of(type));
        String written = outbox.text(
                "SELECT string_agg(id::text, ',' ORDER BY created_at, ctid) FROM outbox WHERE aggregate_type = '" + type
                        + "'");
        assertThat(topics.idsOf("outbox.event." + type))
                .isEqualTo(Stream.of(written.split(",")).map(UUID::fromString).toList());
    }
}
