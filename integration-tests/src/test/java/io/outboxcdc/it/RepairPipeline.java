package io.outboxcdc.it;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.ConnectorStatus;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A pipeline with its own database, connectors and topics, so that several can be repaired at once on one stack. */
final class RepairPipeline implements AutoCloseable {
    enum Layout {
        SHIPPED,
        OWN_TABLE,
        PARTITIONED,
        TWO_SHARDS
    }

    /** The exit code is -1 if the command was interrupted. */
    record Result(int exitCode, JsonNode json, String text) {
        Result expect(Integer... exitCodes) {
            assertThat(exitCode).as(text).isIn((Object[]) exitCodes);
            return this;
        }

        int number(String pointer) {
            return json.at(pointer).asInt();
        }
    }

    static final Duration SOON = Duration.ofSeconds(90);

    /** Without a time or an ordered id, only system columns give the order. */
    private static final String OWN_TABLE =
            "CREATE TABLE outbox (id uuid PRIMARY KEY, aggregate_type text, aggregate_id text, event_type text, payload text, headers text, seq int GENERATED ALWAYS AS IDENTITY)";

    final String name;
    final Layout layout;
    final List<Shard> shards;
    final Connection database;
    final LocalStack stack;
    final PostgresAddress address;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Map<String, List<String>> records = new TreeMap<>();
    private final Map<Shard, Map<String, String>> deployed = new HashMap<>();
    private List<String> lastHeaders = List.of();

    RepairPipeline(LocalStack stack, String name, Layout layout, Map<String, String> settings) throws Exception {
        this.stack = stack;
        this.name = name;
        this.layout = layout;
        this.shards = new Shard(name, 1, layout == Layout.TWO_SHARDS ? 2 : 1).all();
        PostgresAddress admin = stack.postgres();
        new OutboxTable(admin).execute("CREATE DATABASE " + name);
        address = new PostgresAddress(admin.host(), admin.port(), name, admin.user(), admin.password());
        database = address.connect();
        install();
        List<String> topics = List.of(name + ".event.order", name + ".dead-letter");
        TestKafka.of(stack)
                .createTopics(topics.stream()
                        .map(topic -> new NewTopic(topic, 1, (short) 1))
                        .toList());
        consumer = new KafkaConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        stack.bootstrapServers(),
                        "isolation.level",
                        "read_committed",
                        "auto.offset.reset",
                        "earliest"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.assign(
                topics.stream().map(topic -> new TopicPartition(topic, 0)).toList());
        shards.forEach(shard -> deploy(shard, settings));
    }

    void deploy(Shard shard, Map<String, String> overrides) {
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
        settings.putAll(Map.of(
                "database.dbname",
                name,
                "topic.prefix",
                shard.connector(name),
                "slot.name",
                shard.slot(),
                "publication.name",
                shard.slot(),
                "poll.interval.ms",
                "50",
                ConnectorVariant.ROUTER + "route.topic.replacement",
                name + ".event.${routedByValue}",
                ConnectorVariant.ROUTER + "dead.letter.topic",
                name + ".dead-letter",
                ConnectorVariant.ROUTER + "max.record.bytes",
                "4096"));
        settings.putAll(overrides);
        stack.connect().put(shard.connector(name), ConnectorVariant.json(settings));
        deployed.put(shard, overrides);
    }

    /** Waits until the tasks that were reading have restarted with these settings. */
    void reconfigure(Map<String, String> overrides) throws SQLException {
        for (Shard shard : shards) {
            if (!overrides.equals(deployed.get(shard))) {
                List<String> before = reader(shard);
                deploy(shard, overrides);
                await().atMost(SOON).until(() -> {
                    assertNoTaskFailed();
                    return before.isEmpty() || !before.containsAll(reader(shard));
                });
                if (!before.isEmpty()) {
                    awaitConfirmed(shard);
                }
            }
        }
    }

    private List<String> reader(Shard shard) throws SQLException {
        return Sql.texts(
                database,
                "SELECT active_pid::text FROM pg_replication_slots WHERE active AND slot_name = ?",
                shard.slot());
    }

    /** Adds and publishes a column, whose default is its name. */
    void addColumn(String column) throws SQLException {
        execute("ALTER TABLE outbox ADD COLUMN %1$s text DEFAULT '%1$s'".formatted(column));
        if (layout != Layout.OWN_TABLE) {
            scripts().only("30_publication.sql").applyTo(database);
        }
    }

    void assertNoTaskFailed() {
        shards.forEach(
                shard -> stack.connect().status(shard.connector(name)).ifPresent(ConnectorStatus::throwIfFailed));
    }

    void awaitRunning(Shard shard) {
        stack.connect().awaitRunning(shard.connector(name), SOON);
    }

    /** The ids of the held events, and of the letters that hold them. */
    List<String> waiting() throws SQLException {
        return Sql.texts(
                database,
                "SELECT concat(event_id, CASE WHEN reason IS NOT NULL THEN ' letter' END) FROM outbox_waiting");
    }

    List<String> lastHeaders() {
        return lastHeaders;
    }

    void execute(String sql, Object... values) throws SQLException {
        Sql.execute(database, sql, values);
    }

    /** One transaction. The letter of an event that is too large omits its payload. */
    void write(List<RepairModel.Event> events) throws SQLException {
        database.setAutoCommit(false);
        for (RepairModel.Event event : events) {
            execute(
                    "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload, headers) VALUES (?, ?, ?, to_jsonb(rpad(?, 3000)), jsonb_build_object(?::text, repeat('x', ?)))",
                    event.id,
                    event.defect == RepairModel.Defect.BAD_TYPE ? "not a topic" : "order",
                    event.key,
                    String.valueOf(event.number),
                    event.defect == RepairModel.Defect.BAD_CAST ? "cast" : "padding",
                    event.defect == RepairModel.Defect.TOO_LARGE ? 2000 : 1);
        }
        database.setAutoCommit(true);
    }

    /** By key: each event as its payload and replay name, and each letter as its id. The caller may clear it. */
    Map<String, List<String>> records() {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(20))) {
            lastHeaders = Topics.headers(record);
            boolean letter = record.topic().endsWith("dead-letter");
            String replay =
                    record.headers().lastHeader("outbox-replay") == null ? "" : Topics.header(record, "outbox-replay");
            records.computeIfAbsent(
                            new String(record.key(), UTF_8) + (letter ? " letters" : ""), key -> new ArrayList<>())
                    .add(
                            letter
                                    ? Topics.header(record, "id")
                                    : new String(record.value(), UTF_8).replaceAll("[\" ]", "") + replay);
        }
        return records;
    }

    /** Including those in detached partitions. */
    List<String> rowIds() throws SQLException {
        return Sql.texts(
                database,
                Sql.text(
                        database,
                        "SELECT string_agg('SELECT id::text FROM ' || relname, ' UNION ALL ') FROM pg_class WHERE relkind = 'r' AND relname ~ '^outbox(_[0-9].*)*$'"));
    }

    void stop(Shard shard) {
        stack.connect().stop(shard.connector(name));
        await().atMost(SOON)
                .until(() -> Sql.isTrue(
                        database, "SELECT NOT active FROM pg_replication_slots WHERE slot_name = ?", shard.slot()));
    }

    void awaitConfirmed(Shard shard) throws SQLException {
        String position = Sql.text(database, "SELECT pg_current_wal_insert_lsn()::text");
        await().atMost(SOON)
                .until(() -> Sql.isTrue(
                        database,
                        "SELECT confirmed_flush_lsn >= ?::pg_lsn FROM pg_replication_slots WHERE slot_name = ?",
                        position,
                        shard.slot()));
    }

    Result run(String line) throws IOException {
        return run(line, name, Optional.empty());
    }

    /** An interruption unwinds the command at a progress message, which closes its connections without a commit. */
    Result run(String line, String connector, Optional<String> interruptAt) throws IOException {
        StringWriter out = new StringWriter();
        StringWriter text = new StringWriter();
        AtomicBoolean interrupted = new AtomicBoolean();
        PrintWriter progress = new PrintWriter(text) {
            @Override
            public void flush() {
                if (interruptAt
                                .filter(step -> text.toString().contains("\n" + step))
                                .isPresent()
                        && !interrupted.getAndSet(true)) {
                    throw new CancellationException();
                }
            }
        };
        boolean json = !line.equals("maintain");
        int exitCode = io.outboxcdc.cli.Outboxctl.run(
                TestStacks.environment(stack, address.jdbcUrl()),
                new PrintWriter(json ? out : text),
                progress,
                (line + " --connector=" + connector + (json ? output(line) : "")).split(" "));
        return new Result(
                interrupted.get() ? -1 : exitCode,
                OperatedPipeline.JSON.readTree(out.toString()),
                text.toString() + out);
    }

    @Override
    public void close() throws SQLException {
        consumer.close();
        database.close();
    }

    private static String output(String line) {
        if (line.equals("verify")) {
            return " --json=-";
        }
        return line.matches("(find|doctor|audit list).*") ? " --output=json" : " --yes --output=json";
    }

    private SqlScripts scripts() {
        return SqlScripts.bundled()
                .with("outbox.slot_name", name)
                .with("outbox.publication_name", name)
                .with("outbox.shards", String.valueOf(shards.size()))
                .with("outbox.partition_by", layout == Layout.PARTITIONED ? "day" : "none");
    }

    private void install() throws SQLException {
        if (layout == Layout.OWN_TABLE) {
            execute(OWN_TABLE);
            SqlScripts.bundled()
                    .only("10_roles.sql", "15_event_rules.sql", "55_holds.sql")
                    .applyTo(database);
            execute("CREATE PUBLICATION " + name + " FOR TABLE outbox");
            execute("SELECT pg_create_logical_replication_slot(?, 'pgoutput')", name);
            return;
        }
        scripts().applyTo(database);
        execute("ALTER TABLE outbox DROP CONSTRAINT outbox_event_legal");
        if (layout != Layout.PARTITIONED) {
            execute(
                    "ALTER TABLE outbox_upkeep DROP CONSTRAINT outbox_upkeep_retention_check; UPDATE outbox_upkeep SET retention = '0'");
        }
    }
}
