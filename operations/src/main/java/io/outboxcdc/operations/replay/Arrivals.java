package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.rule.Route;
import io.outboxcdc.delivery.rule.Routes;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.delivery.topic.RecordTable;
import io.outboxcdc.delivery.topic.RecordTable.Field;
import io.outboxcdc.delivery.verify.KafkaTopicLog;
import io.outboxcdc.pipeline.deadletter.DeadLetterReader;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.kafka.TopicScanner;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.WalEnd;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Finds out what becomes of reinserted rows in Kafka. If Kafka cannot be read, the operation continues with a warning. Not thread-safe. */
public final class Arrivals implements AutoCloseable {
    /** How many reinserted events reached their topics, became new dead letters, or are held after a dead letter. */
    public record Counts(long delivered, long deadLettered, long held) {}

    private static final long POLL_MILLIS = 200;

    private static final String COUNT = """
            SELECT sum(least(expected, events)), sum(least(expected, events + letters) - least(expected, events)),
                count(*) FILTER (WHERE events + letters = 0 AND %s) FROM awaited""";

    private static final String ADD = """
            UPDATE awaited SET events = events + new_events, letters = letters + new_letters
            FROM (SELECT id, count(*) FILTER (WHERE NOT letter) AS new_events, count(*) FILTER (WHERE letter) AS new_letters
                FROM polled GROUP BY id) AS seen
            WHERE seen.id = awaited.id;
            TRUNCATE polled""";

    private static final String ANY_DELIVERING =
            "SELECT bool_or(active AND confirmed_flush_lsn < ?::pg_lsn) IS NOT FALSE FROM pg_replication_slots WHERE slot_name = ANY (?)";

    private final Connection connection;
    private final OutboxTables outbox;
    private final EventTopics topics;
    private final Consumer<String> progress;
    private final List<Route> routes = new ArrayList<>();
    private final Map<TopicPartition, Long> next = new HashMap<>();
    private List<String> uncompactedTypes = List.of();
    private Optional<Properties> client;
    private @Nullable TopicScanner scanner;

    public Arrivals(
            Connection connection,
            OutboxTables outbox,
            EventTopics topics,
            Optional<Properties> client,
            Consumer<String> progress) {
        this.connection = connection;
        this.outbox = outbox;
        this.topics = topics;
        this.client = client;
        this.progress = progress;
    }

    /** Watches the topics of the aggregate types that a query returns. Returns the compacted ones, if that is known. */
    public Optional<List<String>> watch(String types) throws SQLException, InterruptedException {
        SqlTransactions.commitAndEnd(connection);
        routes.addAll(read(kafka -> new Routes(outbox, topics, kafka.topics(), topic -> false)
                        .load(connection, outbox.selected(connection), table -> types))
                .orElse(List.of()));
        Optional<List<String>> names = read(kafka ->
                kafka.topics().stream().filter(this::isEventTopic).sorted().toList());
        if (names.isEmpty() || scanner == null) {
            return Optional.empty();
        }
        Map<String, Config> configs = KafkaClients.configs(scanner.admin(), ConfigResource.Type.TOPIC, names.get());
        List<String> compacted = names.get().stream()
                .filter(name -> Optional.ofNullable(configs.get(name))
                        .map(config -> config.get("cleanup.policy"))
                        .filter(policy -> policy.value().contains("compact"))
                        .isPresent())
                .toList();
        List<String> doubtful = names.get().stream()
                .filter(name -> compacted.contains(name) || !configs.containsKey(name))
                .toList();
        uncompactedTypes = routes.stream()
                .filter(route -> doubtful.stream().noneMatch(route::accepts))
                .map(Route::type)
                .toList();
        return Optional.of(compacted)
                .filter(found -> !found.isEmpty() || configs.keySet().containsAll(names.get()));
    }

    /** The watched aggregate types of which it is known that no topic is compacted. */
    List<String> uncompactedTypes() {
        return uncompactedTypes;
    }

    /** Starts watching Kafka. Call it before the first row is reinserted. */
    public void start() throws SQLException {
        read(this::ranges).orElse(List.of()).forEach(range -> next.put(range.partition(), range.end()));
    }

    /** Counts until all the ids of a query have arrived, no slot is delivering them, or the time is up. Empty without Kafka. */
    public Optional<Counts> awaitAll(
            String ids, Predicate<ConsumerRecord<?, ?>> isOurs, List<String> slots, Duration atMost)
            throws SQLException, InterruptedException {
        long start = System.nanoTime();
        SqlTransactions.commitAndEnd(connection);
        String position = Sql.text(connection, "SELECT " + WalEnd.FOR_SLOTS + "::text");
        String[] shards = new ShardReader(connection).slots(slots).toArray(String[]::new);
        Sql.execute(
                connection,
                "CREATE TEMPORARY TABLE awaited AS SELECT id, count(*) AS expected, 0 AS events, 0 AS letters FROM ("
                        + ids
                        + ") AS given (id) GROUP BY id; CREATE INDEX ON awaited USING hash (id); ANALYZE awaited");
        HoldTables holds = HoldTables.of(connection, MappedTable.ids(outbox.selected(connection)), false);
        String held = holds.isEmpty()
                ? "false"
                : "EXISTS (SELECT FROM " + holds.waiting(slots)
                        + " AS waiting WHERE event_id = id AND reason IS NULL AND NOT releasing)";
        while (true) {
            boolean last = Duration.ofNanos(System.nanoTime() - start).compareTo(atMost) >= 0
                    || !Sql.isTrue(connection, ANY_DELIVERING, position, shards);
            Optional<Counts> counts = read(kafka -> count(kafka, isOurs, held));
            if (last
                    || counts.isEmpty()
                    || !Sql.isTrue(connection, "EXISTS (SELECT FROM awaited WHERE events + letters < expected)")) {
                return counts;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Passes the outboxes' unresolved dead letters to {@code batches}. Returns false if Kafka could not be read. */
    boolean unresolvedLetters(List<TableName> outboxes, TopicScanner.Batches<DeadLetterReader.Entry> batches)
            throws SQLException {
        return read(kafka -> {
                    new DeadLetterReader(kafka).scan(connection, outboxes, topics.deadLetters(), false, batches);
                    return true;
                })
                .isPresent();
    }

    @Override
    public void close() {
        if (scanner != null) {
            scanner.close();
        }
    }

    private Counts count(TopicScanner kafka, Predicate<ConsumerRecord<?, ?>> isOurs, String held) throws SQLException {
        List<TopicScanner.Range> ranges = ranges(kafka);
        new RecordTable(
                        connection,
                        "polled",
                        List.of(Field.header("id", HeaderText.ID), Field.of("letter", "boolean", topics::isDeadLetter)))
                .load(
                        new KafkaTopicLog(kafka, topics),
                        ranges,
                        isOurs.or(topics::isDeadLetter).and(RecordTable::hasRowId),
                        read -> {});
        Sql.execute(connection, ADD);
        ranges.forEach(range -> next.put(range.partition(), range.end()));
        return Sql.first(
                        connection,
                        COUNT.formatted(held),
                        row -> new Counts(row.getLong(1), row.getLong(2), row.getLong(3)))
                .orElseThrow();
    }

    private List<TopicScanner.Range> ranges(TopicScanner kafka) {
        return kafka
                .partitionRanges(kafka.partitions(
                        topic -> isEventTopic(topic) || Destination.matches(topics.deadLetters(), topic)))
                .stream()
                .map(range -> range.from(next.getOrDefault(range.partition(), 0L)))
                .toList();
    }

    /** Whether reinserted events can arrive in this topic. If their expected topics are not searched, {@code --topics} decides. */
    private boolean isEventTopic(String topic) {
        boolean known =
                routes.stream().flatMap(route -> route.topics().stream()).anyMatch(topics::contains);
        return topics.contains(topic)
                && !topics.deadLetters().contains(topic)
                && (!known || routes.stream().anyMatch(route -> route.expects(topic)));
    }

    private interface Read<T> {
        T from(TopicScanner kafka) throws SQLException;
    }

    private <T> Optional<T> read(Read<T> read) throws SQLException {
        if (client.isEmpty()) {
            return Optional.empty();
        }
        try {
            if (scanner == null) {
                scanner = TopicScanner.headersOnly(client.get(), false);
            }
            return Optional.of(read.from(scanner));
        } catch (KafkaException e) {
            progress.accept("warning: continuing without Kafka. " + KafkaClients.failure(client.get(), e));
            client = Optional.empty();
            return Optional.empty();
        }
    }
}
