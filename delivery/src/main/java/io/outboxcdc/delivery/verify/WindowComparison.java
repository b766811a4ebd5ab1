package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.ledger.Settlement;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.Route;
import io.outboxcdc.delivery.rule.Routes;
import io.outboxcdc.delivery.rule.Search;
import io.outboxcdc.delivery.rule.TopicCleanup;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.delivery.topic.IdFilter;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.pipeline.kafka.RecordText;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.store.RowSecurity;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies {@link Comparison} to some rows that the slots have confirmed, and the records after some offsets. Order is not checked. */
public final class WindowComparison implements AutoCloseable {

    /**
     * The rows of a table that meet an SQL condition.
     *
     * @param facts a condition for each fact that can hold for them
     * @param replays SQL for how often a row was replayed
     * @param time replaces their creation time, if that says nothing about when they were published
     */
    public record Rows(
            MappedTable table, String selected, Map<Fact, String> facts, String replays, Optional<Instant> time) {}

    /** The counts of a comparison. */
    public record Result(long rows, long duplicated, Absences absences) {}

    /** Sees every batch that is read, and returns the records that may account for a row. */
    public interface Observer {
        List<ConsumerRecord<byte[], byte[]>> accept(Range partition, List<ConsumerRecord<byte[], byte[]>> batch)
                throws SQLException;
    }

    private static final Settlement CONFIRMED = new Settlement(OutboxColumns.UNPUBLISHED - 1, false);

    private final VerifyOptions options;
    private final TopicLog log;
    private final Search search;
    private final Comparison comparison;
    private final List<MappedTable> tables = new ArrayList<>();
    /** The rows' ids, so that a long search for a few events sorts few records. */
    private final IdFilter wanted = new IdFilter(1 << 23);

    private Set<String> read = Set.of();
    private Optional<Map<String, TopicCleanup>> cleanup = Optional.empty();

    public WindowComparison(VerifyOptions options, TopicLog log, Routes routes, Search search) {
        this.options = options;
        this.log = log;
        this.search = search;
        this.comparison = new Comparison(options, (finding, id, place) -> {}, routes, this::cleanup);
    }

    /** Reads rows in the caller's transaction, and returns how many of them are compared. */
    public long addRows(Connection connection, Rows rows) throws SQLException {
        MappedTable table = rows.table();
        tables.add(table);
        // Keep row_security on if a policy shows all rows, because turning it off makes every policy an error.
        boolean openPolicy = RowSecurity.find(connection, table.id(), RowSecurity.Tables.OUTBOX, null).stream()
                .anyMatch(found -> !found.hidesRows());
        Sql.execute(connection, "SET LOCAL row_security = " + openPolicy);
        AtomicLong compared = new AtomicLong();
        Sql.forEach(connection, new OutboxColumns(table, false, false).query(rows), row -> {
            wanted.add(RecordText.unwrap(Objects.requireNonNullElse(row.getString(1), "")));
            compared.addAndGet(comparison.addRow(table, row) ? 1 : 0);
        });
        return compared.get();
    }

    /**
     * Reads the dead-letter topics, the destinations of the rows, and those of {@code others}. No other topic is read or awaited.
     * Call it once, after the rows, in auto-commit mode. Returns the pipeline's available partitions as it found them.
     *
     * @param beforeXid the first transaction whose rows were not read
     * @param verified the topics with verified records, which must be available too
     */
    public List<Range> addRecords(
            Connection connection, long beforeXid, List<Route> others, Set<String> verified, Observer observer)
            throws SQLException, InterruptedException {
        comparison.readWithheld(connection, tables, beforeXid, Optional.empty());
        Set<String> destinations = new HashSet<>(options.topics().deadLetters());
        Stream.concat(comparison.routes().stream(), others.stream())
                .forEach(route -> destinations.addAll(route.topics()));
        List<Range> ranges = log.ranges(
                options.topics(), topic -> verified.contains(topic) || Destination.matches(destinations, topic));
        read = ranges.stream()
                .map(range -> range.partition().topic())
                .distinct()
                .filter(topic -> Destination.matches(destinations, topic))
                .collect(Collectors.toSet());
        Map<TopicPartition, Range> byPartition = ranges.stream()
                .filter(range -> read.contains(range.partition().topic()))
                .collect(Collectors.toMap(Range::partition, range -> range));
        log.read(
                byPartition.values().stream()
                        .map(range -> range.from(search.start().applyAsLong(range)))
                        .toList(),
                batch -> {
                    if (!batch.isEmpty()) {
                        Range range = Objects.requireNonNull(byPartition.get(TopicLog.partition(batch.get(0))));
                        List<ConsumerRecord<byte[], byte[]>> records = observer.accept(range, batch).stream()
                                .filter(record -> wanted.mayContain(HeaderText.id(record)))
                                .toList();
                        comparison.addProvenRecords(records);
                    }
                });
        return ranges;
    }

    /** Passes the findings to {@code receiver}. It can be repeated, with the same result. */
    public Result evaluate(Set<String> untraceable, FindingSink receiver) {

        Comparison.Result result = comparison.evaluate(CONFIRMED, untraceable, receiver);
        // A custom transform may copy an event on purpose.
        boolean exact = comparison.routes().stream()
                .allMatch(route -> route.exact() || route.topics().isEmpty());
        return new Result(
                result.tally().committed(), exact ? result.tally().count(Kind.DUPLICATED) : 0, result.absences());
    }

    @Override
    public void close() {
        comparison.close();
    }

    private Map<String, TopicCleanup> cleanup() {
        if (cleanup.isEmpty()) {
            cleanup = Optional.of(TopicCleanup.read(log, read, search, tables));
        }
        return cleanup.get();
    }
}
