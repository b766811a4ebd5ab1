package io.outboxcdc.cli.doctor;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.catalog.CatalogTable;
import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Router;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.cli.tables.Sql;
import io.outboxcdc.cli.topics.TopicReading;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;

/** Sends one event through the pipeline. The row stays in the outbox, so that {@code verify} can account for the record. */
record Probe(Pipeline pipeline, PostgresAddress database, Properties kafka, CommandOutput output) {

    static final String NOT_SENT = "PROBE_NOT_SENT";
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(100);

    /** Empty when the event arrived. */
    Optional<Finding> send(String type) throws InterruptedException {
        try (Connection connection = database.connect();
                KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                        TopicReading.settings(kafka), new StringDeserializer(), new StringDeserializer())) {
            Optional<CatalogTable> table = new CatalogReader(connection)
                    .outboxTables(pipeline).stream().findFirst();
            Optional<Router> router = table.flatMap(found -> found.router(pipeline));
            Optional<String> topic = router.flatMap(found -> found.topicOf(type));
            if (topic.isEmpty()) {
                return notSent(
                        "no outbox table routes the aggregate type " + type, "Give an allowed type: --probe TYPE.");
            }
            consumer.assign(partitions(consumer, topic.get()));
            consumer.endOffsets(consumer.assignment()).forEach(consumer::seek);
            String marker = marker(connection);
            insert(connection, table.orElseThrow(), router.orElseThrow(), type, marker);
            return await(consumer, topic.get(), marker);
        } catch (SQLException e) {
            return notSent(
                    "cannot insert the probe: " + e.getMessage(),
                    "Use a login that may insert events, or write one yourself and run outboxctl find.");
        } catch (KafkaException e) {
            return Optional.of(Finding.error(
                    "KAFKA",
                    "brokers",
                    TopicReading.failure(kafka, e),
                    "Check the brokers and the Read ACL of the topic."));
        }
    }

    private Shard shard() {
        return Shard.of(pipeline.slot().orElse(""));
    }

    /** A random key that belongs to this connector's shard. */
    private String marker(Connection connection) throws SQLException {
        String keys = "(SELECT gen_random_uuid()::text FROM generate_series(1, 10000)) AS keys (" + Shard.KEY + ")";
        return Sql.texts(connection, "SELECT * FROM " + keys + " WHERE " + shard().filter() + " LIMIT 1")
                .get(0);
    }

    private Optional<Finding> await(KafkaConsumer<String, String> consumer, String topic, String marker)
            throws InterruptedException {
        output.say("Waiting up to " + LIMIT.toSeconds() + " s for the " + shard().connector("probe") + " in " + topic);
        long start = System.nanoTime();
        while (System.nanoTime() - start < LIMIT.toNanos()) {
            if (consumer.assignment().isEmpty()) {
                // The probe may be the topic's first record.
                Thread.sleep(POLL.toMillis());
                consumer.assign(partitions(consumer, topic));
                continue;
            }
            for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
                if ((record.key() + record.value()).contains(marker)) {
                    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                    output.say("The probe arrived after " + millis + " ms.");
                    output.put(
                            shard().connector("probe"),
                            Map.of(
                                    "topic",
                                    topic,
                                    "partition",
                                    record.partition(),
                                    "offset",
                                    record.offset(),
                                    "millis",
                                    millis));
                    return Optional.empty();
                }
            }
        }
        return Optional.of(Finding.error(
                "PROBE_NOT_DELIVERED",
                "topic " + topic,
                "probe " + marker + " did not arrive in " + topic,
                "Check the slot's lag, the dead-letter topic and the worker's log."));
    }

    private static void insert(Connection connection, CatalogTable table, Router router, String type, String marker)
            throws SQLException {
        Map<String, String> values = new LinkedHashMap<>();
        for (ColumnRole role : ColumnRole.values()) {
            router.column(role, table.columnNames())
                    .flatMap(table::column)
                    .filter(column -> role != ColumnRole.ID || !(column.hasDefault() || column.identity()))
                    .ifPresent(column ->
                            values.putIfAbsent(TableId.quote(column.name()), value(role, column, type, marker)));
        }
        table.columns().stream()
                .filter(column -> column.name().matches("(?i)timestamp|created.*|occurred.*")
                        && column.category() == 'D'
                        && !column.hasDefault())
                .forEach(column -> values.putIfAbsent(TableId.quote(column.name()), "now"));
        String sql = "INSERT INTO %s (%s) VALUES (%s)"
                .formatted(
                        table.id().sql(),
                        String.join(", ", values.keySet()),
                        String.join(", ", Collections.nCopies(values.size(), "?")));
        try (PreparedStatement insert = connection.prepareStatement(sql)) {
            int index = 0;
            for (String value : values.values()) {
                insert.setObject(++index, value, Types.OTHER);
            }
            insert.setQueryTimeout((int) LIMIT.toSeconds());
            insert.execute();
        }
    }

    private static String value(ColumnRole role, CatalogTable.Column column, String type, String marker) {
        return switch (role) {
            case ID -> marker;
            case KEY -> column.category() == 'N' ? "0" : marker;
            case AGGREGATE_TYPE -> type;
            case EVENT_TYPE -> "OutboxProbe";
            case PAYLOAD -> "{\"probe\": \"" + marker + "\"}";
            case HEADERS -> column.type().endsWith("hstore") ? "" : "{}";
            case TIMESTAMP -> "now";
            case SCHEMA_VERSION -> "1";
        };
    }

    private static List<TopicPartition> partitions(KafkaConsumer<String, String> consumer, String topic) {
        return consumer.partitionsFor(topic).stream()
                .map(info -> new TopicPartition(topic, info.partition()))
                .toList();
    }

    private static Optional<Finding> notSent(String problem, String fix) {
        return Optional.of(Finding.warning(NOT_SENT, "probe", problem, fix));
    }
}
