package io.outboxcdc.it.verify;

import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.VerifyRun;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.VerifyRun.MONITOR;
import static io.outboxcdc.it.fixture.VerifyRun.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

/** One pipeline for the tests of {@code outboxctl verify} in a class, and the ways in which they spoil it. */
abstract class VerifiedPipeline extends OnSharedPipeline {

    static final Duration SOON = Duration.ofMinutes(3);
    static final Duration RUN = Duration.ofMinutes(5);
    static final String SECRET_PAYLOAD = "{\"card\": \"4111-not-to-be-shown\"}";

    @TempDir
    Path folder;

    @BeforeAll
    static void startPipeline() throws SQLException {
        deployConnector();
        outbox.execute("ALTER ROLE " + MONITOR + " PASSWORD '" + PASSWORD + "'");
    }

    VerifyRun verify(String... more) throws Exception {
        return VerifyRun.of(pipeline.stack(), folder, more);
    }

    static Outboxctl start(String jdbcUrl, String... more) throws Exception {
        List<String> arguments = new ArrayList<>(
                List.of("verify", "--bootstrap-servers", pipeline.stack().bootstrapServers(), "--jdbc-url", jdbcUrl));
        arguments.addAll(List.of(more));
        return Outboxctl.startWith(Map.of("PGPASSWORD", PASSWORD), arguments.toArray(String[]::new));
    }

    /** An outbox that no connector reads: id, type, aggregate, time, and these columns. */
    static void createTable(String name, String columns) throws SQLException {
        outbox.execute("CREATE TABLE %s (id uuid, aggregate_type text, aggregate_id text, created_at timestamptz, %s)"
                .formatted(name, columns));
        outbox.execute("GRANT SELECT ON %s TO %s".formatted(name, MONITOR));
    }

    static String url(String user) {
        PostgresAddress address = pipeline.stack().postgres();
        return TestStacks.jdbcUrl(address) + "?user=" + user;
    }

    static UUID insertAndAwait(OutboxRow row) throws Exception {
        UUID id = outbox.insert(row);
        topics.await("outbox.event." + row.aggregateType(), id, SOON);
        return id;
    }

    /**
     * Rows that the connector never sees: while it is stopped the slot is moved over them and its offsets are forgotten.
     * The task accepts that only because the slot is registered there.
     */
    static List<String> insertBehindTheSlot(String aggregateType, int rows) throws Exception {
        pipeline.stack().connect().stop(OutboxPipeline.CONNECTOR);
        await().atMost(SOON).until(() -> outbox.slotIsFree());
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < rows; i++) {
            ids.add(outbox.insert(OutboxRow.of(aggregateType)).toString());
        }
        outbox.execute("SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");
        outbox.execute("UPDATE outbox_slot SET registered_lsn = pg_current_wal_lsn()");
        pipeline.stack().connect().deleteOffsets(OutboxPipeline.CONNECTOR);
        pipeline.stack().connect().delete(OutboxPipeline.CONNECTOR);
        pipeline.deployConnector();
        return ids;
    }

    static void stopConnector() {
        pipeline.stack().connect().delete(OutboxPipeline.CONNECTOR);
        await().atMost(SOON).until(() -> outbox.slotIsFree());
    }

    static void send(String topic, String id) throws Exception {
        send(topic, id, Instant.now());
    }

    static void send(String topic, String id, Instant time) throws Exception {
        ProducerRecord<String, String> record =
                new ProducerRecord<>(topic, null, time.toEpochMilli(), "1", SECRET_PAYLOAD);
        record.headers().add("id", id.getBytes(UTF_8));
        try (KafkaProducer<String, String> producer = kafka().producer(Map.of())) {
            producer.send(record).get();
        }
    }
}
