package io.outboxcdc.it.benchmarks;

import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.delivery.verify.KafkaTopicLog;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.stack.LocalStack;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.FutureTask;

import static org.assertj.core.api.Assertions.assertThat;

/** The live heap while the audit compares two backlogs over 300 partitions. The test writes the records itself, and omits one. */
@Tag("benchmark")
class AuditBacklogBenchmarkIT {

    private static final int EVENTS = Integer.getInteger("audit.backlog", 3_000_000);

    /** Without constraints, indexes and payloads, which would only slow the test's inserts. */
    private static final String OUTBOX = """
            SET session_replication_role = replica;
            DROP TABLE outbox CASCADE;
            CREATE TABLE outbox (id uuid, aggregate_type text, aggregate_id text, payload jsonb);
            ALTER PUBLICATION outbox ADD TABLE outbox""";

    private final Pipeline pipeline = Pipeline.of(ConnectorVariant.shipped("outbox-connector.json"));

    @Test
    void memoryDoesNotGrowWithTheBacklog() throws Exception {
        try (SharedPipeline shared = SharedPipeline.startWithoutConnector();
                Connection database = shared.stack().postgres().connect()) {
            AuditCpuBenchmarkIT.createTopics(shared.stack());
            Sql.execute(database, OUTBOX);

            long small = liveMegabytes(shared.stack(), database, EVENTS / 10);
            long large = liveMegabytes(shared.stack(), database, EVENTS);

            assertThat(large).isLessThan(Math.min(2 * small, 128));
        }
    }

    private long liveMegabytes(LocalStack stack, Connection database, int events) throws Exception {
        Sql.execute(
                database,
                "TRUNCATE outbox, outbox_audit_mark, outbox_audit_event; SELECT pg_drop_replication_slot('outbox')");
        round(stack, newAudit(stack));
        write(stack, database, events);
        Audit restarted = newAudit(stack);
        do {
            round(stack, restarted);
        } while (!Sql.text(database, "SELECT obstacle FROM outbox_cdc.outbox_audit_state")
                .contains("slot"));
        Sql.execute(database, "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");

        FutureTask<Boolean> comparison = new FutureTask<>(() -> {
            round(stack, restarted);
            return true;
        });
        new Thread(comparison).start();
        long live = 0;
        while (!comparison.isDone()) {
            System.gc();
            live = Math.max(
                    live,
                    ManagementFactory.getMemoryPoolMXBeans().stream()
                                    .map(MemoryPoolMXBean::getCollectionUsage)
                                    .filter(Objects::nonNull)
                                    .mapToLong(MemoryUsage::getUsed)
                                    .sum()
                            >> 20);
            Thread.sleep(700);
        }
        comparison.get();
        System.out.printf(
                "Backlog of %,d events: at most %d MB live, in a heap of %d MB%n",
                events, live, Runtime.getRuntime().maxMemory() >> 20);
        assertThat(Sql.texts(database, "SELECT event_id FROM outbox_cdc.outbox_audit_event"))
                .containsExactly(id(events));
        assertThat(Sql.number(database, "SELECT max(verified) FROM outbox_cdc.outbox_audit_mark"))
                .isEqualTo(events - 1);
        return live;
    }

    private static void write(LocalStack stack, Connection database, int events) throws Exception {
        System.out.printf("Writing %,d events%n", events);
        Sql.execute(
                database,
                "INSERT INTO outbox SELECT lpad(to_hex(n), 32, '0')::uuid, 'type' || n % ?, n FROM generate_series(?, ?) n",
                AuditCpuBenchmarkIT.TOPICS,
                events,
                2 * events - 1);
        Map<String, Object> settings = Map.of("compression.type", "lz4", "linger.ms", 500, "buffer.memory", 16 << 20);
        String payload = "x".repeat(240);
        try (var producer = TestKafka.of(stack).producer(settings)) {
            for (int n = events + 1; n < 2 * events; n++) {
                ProducerRecord<String, String> record =
                        new ProducerRecord<>("outbox.event.type" + n % AuditCpuBenchmarkIT.TOPICS, "" + n, payload);
                record.headers().add("id", id(n).getBytes(StandardCharsets.UTF_8));
                // The comparison reveals a failed send.
                var _ = producer.send(record);
            }
        }
    }

    private static String id(int number) {
        return new UUID(0, number).toString();
    }

    private static Audit newAudit(LocalStack stack) {
        return new Audit(new DatabaseAddress(PostgresUrl.parse(stack.postgres().jdbcUrl(), Map.of())), "outbox", 0);
    }

    private void round(LocalStack stack, Audit audit) throws Exception {
        audit.round(pipeline, () -> new KafkaTopicLog(Map.of("bootstrap.servers", stack.bootstrapServers()), pipeline));
    }
}
