package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.kafka.KafkaFailure;
import io.outboxcdc.pipeline.kafka.RecordText;
import io.outboxcdc.pipeline.kafka.TopicFollower;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.slot.SynchronizedStandbys;
import io.outboxcdc.sql.TableName;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Sends one event through the pipeline. The row stays in the outbox, so that {@code verify} can account for the record.
 *
 * @param arrival takes the probe's name, and its position and latency
 */
public record Probe(
        Pipeline pipeline,
        DatabaseAddress database,
        Properties kafka,
        Consumer<String> progress,
        BiConsumer<String, Object> arrival) {

    public static final String NOT_SENT = "PROBE_NOT_SENT";
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(100);

    /** Inserts an event of this aggregate type and waits for its record. Returns a finding unless the record arrives. */
    public Optional<Problem> send(String type) throws InterruptedException {
        try (Connection connection = database.connect()) {
            Optional<CatalogTable> table = new CatalogReader(connection)
                    .outboxTables(pipeline).stream().findFirst();
            Optional<Router> router = table.flatMap(found -> found.router(pipeline));
            Optional<Destination> destination = router.flatMap(
                            found -> pipeline.chain().events(found, type))
                    .filter(found -> found.droppedBy().isEmpty());
            if (destination.isEmpty()) {
                return notSent(
                        "no outbox table routes the aggregate type " + type, "Give an allowed type: --probe TYPE.");
            }
            try (TopicFollower follower = follow(destination.get().topics())) {
                String marker = marker(connection);
                insert(connection, table.orElseThrow(), router.orElseThrow(), type, marker);
                return await(follower, destination.get(), marker);
            }
        } catch (SQLException e) {
            return notSent(
                    "cannot insert the probe: " + e.getMessage(),
                    "Use a login that may insert events, or write one yourself and run outboxctl find.");
        } catch (InterruptException e) {
            Thread.interrupted();
            throw new InterruptedException();
        } catch (KafkaException e) {
            return Optional.of(KafkaFailure.problem(kafka, e));
        }
    }

    private TopicFollower follow(Set<String> topics) {
        String first = topics.iterator().next();
        return topics.size() == 1 && !first.contains("*")
                ? TopicFollower.of(kafka, first)
                : TopicFollower.matching(kafka, topic -> Destination.matches(topics, topic), Optional.empty());
    }

    private Shard shard() {
        return Shard.of(pipeline.slot().orElse(""));
    }

    /** A random key that belongs to this connector's shard. */
    private String marker(Connection connection) throws SQLException {
        String keys = "(SELECT gen_random_uuid()::text FROM generate_series(1, 10000)) AS keys (" + Shard.KEY + ")";
        return Sql.text(connection, "SELECT * FROM " + keys + " WHERE " + shard().filter() + " LIMIT 1");
    }

    private Optional<Problem> await(TopicFollower follower, Destination destination, String marker) {
        String topic = String.join(" or ", destination.topics());
        progress.accept(
                "Waiting up to " + LIMIT.toSeconds() + " s for the " + shard().connector("probe") + " in " + topic);
        long start = System.nanoTime();
        while (System.nanoTime() - start < LIMIT.toNanos()) {
            for (ConsumerRecord<byte[], byte[]> record : follower.poll(POLL)) {
                if ((RecordText.of(record.key()) + RecordText.of(record.value())).contains(marker)) {
                    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                    progress.accept("The probe arrived after " + millis + " ms.");
                    arrival.accept(
                            shard().connector("probe"),
                            Map.of(
                                    "topic",
                                    record.topic(),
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
        Problem missing = Problem.error(
                "PROBE_NOT_DELIVERED",
                "topic " + topic,
                "probe " + marker + " did not arrive in " + topic
                        + destination
                                .filter()
                                .or(destination::opaque)
                                .map(alias -> "; transform " + alias + " may have dropped or rerouted it")
                                .orElse(""),
                "Check the slot's lag, the dead-letter topic and the worker's log.");
        return Optional.of(pipeline.slot()
                .map(slot -> SynchronizedStandbys.explain(missing, database, slot))
                .orElse(missing));
    }

    private static void insert(Connection connection, CatalogTable table, Router router, String type, String marker)
            throws SQLException {
        Map<String, String> values = new LinkedHashMap<>();
        for (ColumnRole role : ColumnRole.values()) {
            router.column(role, table.columnNames())
                    .flatMap(table::column)
                    .filter(column -> role != ColumnRole.ID || !(column.hasDefault() || column.identity()))
                    .ifPresent(column ->
                            values.putIfAbsent(TableName.quote(column.name()), value(role, column, type, marker)));
        }
        table.columns().stream()
                .filter(column -> column.name().matches("(?i)timestamp|created.*|occurred.*")
                        && column.category() == 'D'
                        && !column.hasDefault())
                .forEach(column -> values.putIfAbsent(TableName.quote(column.name()), "now"));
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

    private static Optional<Problem> notSent(String problem, String fix) {
        return Optional.of(Problem.warning(NOT_SENT, "probe", problem, fix));
    }
}
