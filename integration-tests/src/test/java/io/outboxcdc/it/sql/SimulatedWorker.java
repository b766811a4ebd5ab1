package io.outboxcdc.it.sql;

import io.debezium.config.Configuration;
import io.debezium.jdbc.JdbcConfiguration;
import io.outboxcdc.router.OutboxRouter;
import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.connector.hold.OutboxTaskLink;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Runs the task's gate and the router as Connect does, on a real database but with lists for the WAL and Kafka. It can therefore
 * crash between any two records, which a real worker's kills rarely hit.
 */
final class SimulatedWorker implements AutoCloseable {

    /** A row. A null payload or an illegal type makes it invalid. */
    record Row(String id, String type, String key, @Nullable String payload) {}

    private static final Schema ROW = SchemaBuilder.struct()
            .field("id", Schema.STRING_SCHEMA)
            .field("aggregate_type", Schema.STRING_SCHEMA)
            .field("aggregate_id", Schema.STRING_SCHEMA)
            .field("payload", Schema.OPTIONAL_STRING_SCHEMA)
            .build();
    private static final Schema SOURCE =
            SchemaBuilder.struct().field("lsn", Schema.INT64_SCHEMA).build();
    private static final Schema CHANGE = SchemaBuilder.struct()
            .name("test.public.outbox.Envelope")
            .field("after", ROW)
            .field("source", SOURCE)
            .field("op", Schema.STRING_SCHEMA)
            .field("ts_ms", Schema.INT64_SCHEMA)
            .build();

    final List<Row> wal = new ArrayList<>();
    final List<SourceRecord> kafka = new ArrayList<>();
    final Map<String, String> config = new HashMap<>(Map.of(
            "heartbeat.interval.ms", "1000",
            "topic.prefix", "test",
            "transforms", "r",
            "transforms.r.type", OutboxRouter.class.getName(),
            "transforms.r.on.invalid.event", "hold"));

    long firstLsn;

    private final StreamSettings settings;
    private final boolean exactlyOnce;
    private final OutboxRouter<SourceRecord> router = new OutboxRouter<>();
    private final List<SourceRecord> inFlight = new ArrayList<>();
    final DisabledSafeguards disabled = new DisabledSafeguards();
    private OutboxTaskLink gate = new OutboxTaskLink(disabled);
    private Map<String, ?> stored = Map.of();
    private Map<String, ?> acknowledged = Map.of();
    private Runnable beforeCommit = () -> {};
    private int read;

    SimulatedWorker(TestDatabase database, String slot, boolean exactlyOnce) {
        JdbcConfiguration jdbc = JdbcConfiguration.adapt(Configuration.from(Map.of(
                "hostname", "localhost", "port", database.port(), "dbname", database.name(), "user", "outbox_cdc")));
        this.settings = new StreamSettings(
                slot,
                slot,
                slot,
                true,
                false,
                false,
                false,
                jdbc,
                table -> table.table().equals("outbox"));
        this.exactlyOnce = exactlyOnce;
    }

    /** Loses what Kafka has not acknowledged, and starts a new task. */
    void restart() {
        gate.stop();
        gate = new OutboxTaskLink(disabled);
        if (exactlyOnce) {
            beforeCommit = gate.deferUntilCommit();
        }
        inFlight.clear();
        acknowledged = stored;
        router.configure(
                Configuration.from(config).subset("transforms.r.", true).asMap());
        reconnect();
    }

    /** As Debezium after a database error: the producer keeps its records. */
    void reconnect() {
        gate.stop();
        read = stored.get("read") instanceof Integer position ? position : 0;
        gate.start(
                settings,
                config,
                new ContinuityGuard.Start(stored, true, stored, firstLsn + read + 1, false),
                exactlyOnce);
    }

    /** Transforms one batch, or crashes after {@code crashAfter} of its records. */
    void poll(int rows, int crashAfter) throws InterruptedException {
        List<SourceRecord> batch;
        try {
            batch = gate.poll(() -> next(rows));
        } catch (RetriableException e) {
            reconnect();
            return;
        }
        for (SourceRecord record : batch.subList(0, Math.min(crashAfter, batch.size()))) {
            // Connect repeats the transforms after a failed send.
            if (router.apply(record) != null) {
                inFlight.add(Objects.requireNonNull(router.apply(record)));
            }
        }
        if (crashAfter <= batch.size()) {
            restart();
        } else if (exactlyOnce) {
            beforeCommit.run();
            acknowledge(Integer.MAX_VALUE);
            storeOffset();
        }
    }

    void deliver() throws InterruptedException {
        poll(10_000, Integer.MAX_VALUE);
        acknowledge(Integer.MAX_VALUE);
        storeOffset();
    }

    void acknowledge(int records) {
        List<SourceRecord> sent = inFlight.subList(0, Math.min(records, inFlight.size()));
        sent.forEach(record -> acknowledged = record.sourceOffset());
        sent.stream().filter(record -> record.topic().startsWith("outbox.")).forEach(kafka::add);
        sent.clear();
    }

    void storeOffset() {
        stored = new HashMap<>(acknowledged);
        gate.committed(stored);
    }

    List<String> ids(String topic) {
        return kafka.stream()
                .filter(record -> record.topic().equals(topic))
                .map(record -> header(record, "id"))
                .toList();
    }

    static String header(SourceRecord record, String name) {
        return (String) record.headers().lastWithName(name).value();
    }

    @Override
    public void close() {
        gate.stop();
        router.close();
    }

    private List<SourceRecord> next(int rows) {
        List<SourceRecord> records = new ArrayList<>();
        while (records.size() < rows && read < wal.size()) {
            Row row = wal.get(read++);
            Struct after = new Struct(ROW)
                    .put("id", row.id())
                    .put("aggregate_type", row.type())
                    .put("aggregate_id", row.key())
                    .put("payload", row.payload());
            Struct change = new Struct(CHANGE)
                    .put("after", after)
                    .put("source", new Struct(SOURCE).put("lsn", firstLsn + read))
                    .put("op", "c")
                    .put("ts_ms", System.currentTimeMillis());
            records.add(new SourceRecord(Map.of(), Map.of("read", read), "test.public.outbox", CHANGE, change));
        }
        return records.isEmpty()
                ? List.of(new SourceRecord(Map.of(), Map.of("read", read), "heartbeat", Schema.STRING_SCHEMA, ""))
                : records;
    }
}
