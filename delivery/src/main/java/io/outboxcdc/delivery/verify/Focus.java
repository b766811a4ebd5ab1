package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.checkpoint.Checkpoints;
import io.outboxcdc.delivery.rule.Rewind;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.pipeline.postgres.Sql;
import org.apache.kafka.common.TopicPartition;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Limits what a {@link Verification} reads.
 *
 * @param rows the condition for each table's rows
 * @param offsets where to start in each partition
 * @param recordsSince the earlier records of a row that was created before this time may be unread
 * @param rewind what a recovery knows about a failover or restore
 */
public record Focus(
        Function<MappedTable, String> rows,
        Map<TopicPartition, Long> offsets,
        Instant recordsSince,
        List<String> notes,
        Optional<Rewind> rewind) {

    static final Focus ALL = new Focus(table -> "true", Map.of(), Instant.MIN, List.of(), Optional.empty());

    /** Starts from the last valid checkpoint before the event or time that the options ask for, if there is one. */
    static Focus fromCheckpoint(Connection connection, VerifyOptions options, TopicLog log)
            throws SQLException, InterruptedException {
        List<MappedTable> tables = options.tables().selectedIfAny(connection);
        Checkpoints all = applies(connection, options, tables)
                ? Checkpoints.read(connection, tables, options.slots())
                : Checkpoints.NONE;
        if (all.isEmpty()) {
            return ALL;
        }
        Optional<String> id = options.eventId();
        Checkpoints start = (id.isPresent()
                        ? beforeRows(connection, all, tables, id.get())
                        : all.before(Long.MAX_VALUE, options.since().orElseThrow()))
                .validIn(log, options.topics());
        return start.isEmpty()
                ? ALL
                : new Focus(
                        table -> id.isPresent()
                                ? table.idIn(List.of(id.get()))
                                : recentRows(table, start, options.since().orElseThrow()),
                        start.ends(),
                        start.time(),
                        List.of(start.note()),
                        Optional.empty());
    }

    boolean skipsRecords() {
        return !offsets.isEmpty();
    }

    Focus withAllRecords() {
        return new Focus(rows, Map.of(), Instant.MIN, notes, rewind);
    }

    /**
     * Whether the comparison can start from a checkpoint. It cannot if a counter defines the order, because a counter can put a
     * new event before any older one.
     */
    private static boolean applies(Connection connection, VerifyOptions options, List<MappedTable> tables)
            throws SQLException {
        if ((options.eventId().isEmpty() && options.since().isEmpty())
                || options.readSince().isPresent()
                || options.tables().sharingIds(connection).size() > tables.size()
                || options.orderBy()
                        .filter(order -> order instanceof OrderSource.Column || order instanceof OrderSource.Member)
                        .isPresent()) {
            return false;
        }
        return tables.stream().allMatch(table -> table.time().isPresent() && !table.isRelayed())
                && MappedTable.showTransactions(connection, tables);
    }

    /** The selected rows, and those that they can have overtaken. The first term lets the time index or partition pruning apply. */
    private static String recentRows(MappedTable table, Checkpoints start, Instant since) {
        return "%1$s >= %2$s AND (%1$s >= %3$s OR %4$s)"
                .formatted(
                        table.time().orElseThrow(),
                        Sql.timestamp(start.time().minus(RowSelection.LONGEST_TRANSACTION)),
                        Sql.timestamp(since),
                        start.sinceLast("xmin"));
    }

    /**
     * The checkpoints before an event's rows. They must precede its creation time too, because a replayed row has a new
     * transaction id but also earlier records.
     */
    private static Checkpoints beforeRows(Connection connection, Checkpoints all, List<MappedTable> tables, String id)
            throws SQLException {
        return all.beforeRows(
                        connection,
                        tables.stream()
                                .map(table -> "SELECT xmin, " + table.time().orElseThrow() + " FROM " + table.name()
                                        + " WHERE " + table.idIn(List.of(id)))
                                .collect(Collectors.joining(" UNION ALL ")))
                .orElse(Checkpoints.NONE);
    }
}
