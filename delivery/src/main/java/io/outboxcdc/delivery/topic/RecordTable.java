package io.outboxcdc.delivery.topic;

import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.postgres.Sql;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Loads Kafka records into a temporary table of the database session, because there may be more than the heap holds. */
public record RecordTable(Connection connection, String name, List<Field> fields) {

    /** A column, and its value for a record. */
    public record Field(String name, String type, Function<ConsumerRecord<?, ?>, Optional<?>> value) {

        public static Field of(String name, String type, Function<ConsumerRecord<?, ?>, Object> value) {
            return new Field(name, type, record -> Optional.of(value.apply(record)));
        }

        public static Field header(String name, String header) {
            return new Field(name, "text", record -> HeaderText.of(record.headers(), header));
        }
    }

    /** Chooses among the records of a batch. */
    public interface BatchFilter {
        List<ConsumerRecord<byte[], byte[]>> wanted(List<ConsumerRecord<byte[], byte[]>> batch) throws SQLException;
    }

    private static final int BATCH_CHARACTERS = 1 << 19;

    /** Whether the record has an id that a row can have. PostgreSQL text cannot hold NUL. */
    public static boolean hasRowId(ConsumerRecord<?, ?> record) {
        return HeaderText.of(record.headers(), HeaderText.ID)
                .filter(id -> id.indexOf(0) < 0)
                .isPresent();
    }

    public void createIfAbsent() throws SQLException {
        Sql.execute(
                connection,
                "CREATE TEMPORARY TABLE IF NOT EXISTS " + name + list(field -> field.name() + " " + field.type()));
    }

    /** Adds the wanted records of ranges in different partitions. {@code progress} takes the number of records read. */
    public void load(TopicLog log, List<Range> ranges, Predicate<ConsumerRecord<?, ?>> wanted, LongConsumer progress)
            throws SQLException {
        loadBatches(log, ranges, batch -> batch.stream().filter(wanted).toList(), progress);
    }

    /** Like {@link #load}, with a filter that may query the database. */
    public void loadBatches(TopicLog log, List<Range> ranges, BatchFilter filter, LongConsumer progress)
            throws SQLException {
        createIfAbsent();
        List<String[]> rows = new ArrayList<>();
        AtomicLong read = new AtomicLong();
        AtomicLong characters = new AtomicLong();
        log.read(ranges, records -> {
            for (String[] row : filter.wanted(records).stream().map(this::row).toList()) {
                if (characters.get() >= BATCH_CHARACTERS) {
                    flush(rows);
                    characters.set(0);
                }
                rows.add(row);
                for (String value : row) {
                    characters.addAndGet(value == null ? 1 : value.length());
                }
            }
            progress.accept(read.addAndGet(records.size()));
        });
        if (!rows.isEmpty()) {
            flush(rows);
            Sql.execute(connection, "ANALYZE " + name);
        }
    }

    private String[] row(ConsumerRecord<?, ?> record) {
        return fields.stream()
                .map(field -> field.value()
                        .apply(record)
                        .map(value -> value.toString().replace("\0", "\\0"))
                        .orElse(null))
                .toArray(String[]::new);
    }

    private void flush(List<String[]> rows) throws SQLException {
        Sql.execute(
                connection,
                "INSERT INTO " + name + " SELECT * FROM unnest" + list(field -> "?::text[]::" + field.type() + "[]"),
                IntStream.range(0, fields.size())
                        .mapToObj(i -> rows.stream().map(row -> row[i]).toArray(String[]::new))
                        .toArray());
        rows.clear();
    }

    private String list(Function<Field, String> item) {
        return fields.stream().map(item).collect(Collectors.joining(", ", " (", ")"));
    }
}
