package io.outboxcdc.it;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.audit.Audit;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.operations.verify.KafkaTopicLog;
import io.outboxcdc.service.PostgresUrl;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeAll;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A pipeline whose history is loaded in bulk into both the outbox and Kafka, and audited on request. */
abstract class RetainedHistory extends WatchedRecovery {

    static final String TOPIC = "outbox.event.order";

    private static final int BATCH = 100_000;
    private static final int AGGREGATES = 1_000;
    private static final String PAYLOAD = "{\"text\": \"" + "x".repeat(228) + "\"}";

    private static final String LOAD = """
            INSERT INTO outbox (id, aggregate_type, aggregate_id, payload, created_at)
            SELECT ('0000000000004000' || '8' || lpad(to_hex(n), 15, '0'))::uuid, 'order', 'k' || n %% %d, '%s', clock_timestamp()
            FROM generate_series(%d, %d) AS n""";

    @BeforeAll
    static void deployAndStartTheAudit() throws Exception {
        deploy(Map.of());
        delivered(OutboxRow.of("order"));
        outbox.execute("DELETE FROM outbox");
        outbox.dropAllChecks();
        // The audit keeps one checkpoint per minute, and these tests take seconds.
        outbox.execute("CREATE RULE keep AS ON DELETE TO outbox_audit_mark DO INSTEAD NOTHING");
        audit();
    }

    /** Adds the events with these numbers while there is no slot. */
    @SuppressWarnings("FutureReturnValueIgnored") // The audit finds a record that was not sent.
    static void load(int from, int until) throws Exception {
        dropSlot(NAME, NAME);
        Map<String, Object> settings = Map.of("batch.size", 1 << 18, "linger.ms", 50, "compression.type", "lz4");
        try (KafkaProducer<String, String> producer = kafka().producer(settings)) {
            CompletableFuture<Void> records = CompletableFuture.runAsync(() -> IntStream.range(from, until)
                    .mapToObj(RetainedHistory::record)
                    .forEach(producer::send));
            for (int first = from; first < until; first += BATCH) {
                outbox.execute(LOAD.formatted(AGGREGATES, PAYLOAD, first, Math.min(until, first + BATCH) - 1));
            }
            records.get();
        }
        outbox.execute("VACUUM ANALYZE outbox");
        outbox.execute("CHECKPOINT");
        outbox.execute("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
        try (Connection connection = pipeline.stack().postgres().connect()) {
            new SlotDatabase(connection, NAME).register(NAME);
        }
        pipeline.stack().connect().deleteOffsets(NAME);
        pipeline.stack().connect().resume(NAME);
        await().atMost(SOON).until(() -> outbox.slotIsRead(NAME));
    }

    /** Stores two complete checkpoints, the second of which starts after all records so far. */
    static void audit() throws Exception {
        audit(Long.MAX_VALUE);
    }

    /** Above {@code smallTableBytes}, the checkpoints are incomplete, as they are between the hourly scans. */
    static void audit(long smallTableBytes) throws Exception {
        Pipeline connector = Pipeline.of(ConnectorVariant.shipped("outbox-connector.json"));
        Audit audit = new Audit(
                new DatabaseAddress(
                        PostgresUrl.parse(pipeline.stack().postgres().jdbcUrl(), Map.of())),
                NAME,
                smallTableBytes);
        String newest = "SELECT coalesce(max(before_xid), 0) FROM outbox_audit_mark";
        for (int checkpoint = 0; checkpoint < 2; checkpoint++) {
            String previous = outbox.text(newest);
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(300))
                    .atMost(Duration.ofMinutes(5))
                    .until(() -> {
                        audit.round(
                                connector,
                                () -> new KafkaTopicLog(
                                        Map.of(
                                                "bootstrap.servers",
                                                pipeline.stack().bootstrapServers()),
                                        connector));
                        return !outbox.text(newest).equals(previous);
                    });
        }
        assertThat(outbox.text("SELECT count(*) FROM outbox_audit_event")).isEqualTo("0");
    }

    /** Writes events of aggregates that have a history. */
    static List<UUID> write(int count) throws SQLException {
        try (Connection connection = pipeline.stack().postgres().connect()) {
            return Sql.list(
                    connection,
                    "INSERT INTO outbox (aggregate_type, aggregate_id, payload) SELECT 'order', 'k' || n, ?::jsonb FROM generate_series(1, ?) AS n RETURNING id",
                    row -> row.getObject(1, UUID.class),
                    PAYLOAD,
                    count);
        }
    }

    private static ProducerRecord<String, String> record(int number) {
        ProducerRecord<String, String> record = new ProducerRecord<>(TOPIC, "k" + number % AGGREGATES, PAYLOAD);
        record.headers()
                .add("id", new UUID(0x4000, Long.MIN_VALUE + number).toString().getBytes(StandardCharsets.UTF_8));
        return record;
    }
}
