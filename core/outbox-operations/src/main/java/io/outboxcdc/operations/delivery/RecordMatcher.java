package io.outboxcdc.operations.delivery;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.operations.topic.ContentDigest;
import io.outboxcdc.operations.topic.EventId;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.HeaderText;
import io.outboxcdc.operations.topic.RecordTable;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells a row's own records from those of an earlier row with its id. After a failover or a restore, a sequence hands out ids
 * again, even to the same aggregate. Clocks differ and rows can be updated, so a record is another row's only on two signs: it may
 * be older than the row, and either its content differs or the server's history has a break between them. It needs auto-commit
 * mode. Not thread-safe.
 */
public final class RecordMatcher {
    /**
     * The result for a batch.
     *
     * @param records the batch without the records of earlier rows
     * @param reused the ids of those records
     * @param withoutRow the ids that no row has now, so that their records cannot belong to a row that appears later
     */
    public record Match(List<ConsumerRecord<byte[], byte[]>> records, Set<String> reused, Set<String> withoutRow) {}

    /** A promotion writes a history file. */
    private static final String PROMOTIONS = "SELECT modification FROM pg_ls_waldir() WHERE name LIKE '%.history'";

    private final Connection connection;
    private final Routes routes;
    private final EventTopics topics;
    private final Optional<Rewind> rewind;
    private final Map<RowIdentity, String> queries = new LinkedHashMap<>();
    private final List<Instant> breaks = new ArrayList<>();

    public RecordMatcher(
            Connection connection, OutboxTables outbox, Routes routes, EventTopics topics, Optional<Rewind> rewind)
            throws SQLException {
        this.connection = connection;
        this.routes = routes;
        this.topics = topics;
        this.rewind = rewind;
        for (MappedTable table : outbox.sharingIds(connection)) {
            if (table.mayReuseIds()) {
                RowIdentity identity = new RowIdentity(outbox.pipeline(), table);
                queries.put(identity, identity.query(connection, hasCommitTimes(connection, rewind)));
            }
        }
        if (!queries.isEmpty()) {
            readBreaks();
        }
    }

    /** The tables in which a row with a reused id can be mistaken for an earlier one that had the same content. */
    public static List<MappedTable> withoutExactTime(Connection connection, OutboxTables outbox, Rewind rewind)
            throws SQLException {
        boolean commitTimes = hasCommitTimes(connection, Optional.of(rewind));
        return outbox.selected(connection).stream()
                .filter(table ->
                        table.mayReuseIds() && !new RowIdentity(outbox.pipeline(), table).hasExactTime(commitTimes))
                .toList();
    }

    /** Looks up the rows of records that were read through {@link ContentDigest}. */
    public Match match(List<ConsumerRecord<byte[], byte[]>> batch) throws SQLException {
        if (queries.isEmpty() || batch.isEmpty()) {
            return new Match(batch, Set.of(), Set.of());
        }
        Map<String, List<ConsumerRecord<byte[], byte[]>>> byId = batch.stream()
                .filter(record -> RecordTable.hasRowId(record)
                        && EventId.parse(HeaderText.id(record)).isEmpty())
                .collect(Collectors.groupingBy(HeaderText::id));
        Set<String> withoutRow = new HashSet<>(byId.keySet());
        IdentityHashMap<ConsumerRecord<byte[], byte[]>, Boolean> own = new IdentityHashMap<>();
        for (Map.Entry<RowIdentity, String> query : queries.entrySet()) {
            MappedTable table = query.getKey().table();
            Duration margin = query.getKey().margin();
            Sql.forEach(connection, query.getValue() + table.idIn(List.copyOf(byId.keySet())), row -> {
                withoutRow.remove(row.getString("id"));
                Route route = routes.of(table, row.getString("type"));
                for (ConsumerRecord<byte[], byte[]> record : byId.getOrDefault(row.getString("id"), List.of())) {
                    if (topics.isDeadLetter(record) || route.accepts(record.topic())) {
                        own.merge(record, !isOfEarlierRow(record, row, margin), Boolean::logicalOr);
                    }
                }
            });
        }
        return new Match(
                batch.stream().filter(record -> own.getOrDefault(record, true)).toList(),
                batch.stream()
                        .filter(record -> !own.getOrDefault(record, true))
                        .map(HeaderText::id)
                        .collect(Collectors.toSet()),
                withoutRow);
    }

    private boolean isOfEarlierRow(ConsumerRecord<byte[], byte[]> record, ResultSet row, Duration margin)
            throws SQLException {
        Instant captured = Instant.ofEpochMilli(record.timestamp());
        Optional<Instant> created = time(row, "created");
        Instant earliest = created.map(time -> time.minus(margin)).orElse(Instant.MIN);
        Instant latest = created.map(time -> time.plus(margin)).orElse(Instant.MAX);
        boolean differs = !topics.isDeadLetter(record)
                && (ContentDigest.differ(record.key(), row.getBytes("key"))
                        || ContentDigest.differ(record.value(), row.getBytes("payload")));
        if (record.timestamp() < 0) {
            return differs;
        }
        Optional<Instant> committed = time(row, "committed");
        if (rewind.map(Rewind::after)
                .filter(latest::isAfter)
                .filter(committed.orElse(latest)::isAfter)
                .isPresent()) {
            // The offset does not cover this row, so one sign is enough.
            return differs || captured.isBefore(committed.orElse(earliest));
        }
        return differs ? captured.isBefore(latest) : hasBreakBetween(captured, earliest);
    }

    /** A file's time is rounded down to the second. */
    private boolean hasBreakBetween(Instant captured, Instant created) {
        return captured.isBefore(created)
                && breaks.stream().anyMatch(time -> captured.isBefore(time.plusSeconds(1)) && !time.isAfter(created));
    }

    private void readBreaks() throws SQLException {
        RowMapper<Instant> time = row -> row.getObject(1, OffsetDateTime.class).toInstant();
        breaks.addAll(Sql.list(connection, "SELECT pg_postmaster_start_time()", time));
        try {
            if (Sql.isTrue(connection, "has_function_privilege('pg_ls_waldir()', 'EXECUTE')")) {
                breaks.addAll(Sql.list(connection, PROMOTIONS, time));
            }
        } catch (SQLException e) {
            // Managed services refuse the function, each with its own SQLSTATE.
            if (connection.isClosed()) {
                throw e;
            }
        }
    }

    private static boolean hasCommitTimes(Connection connection, Optional<Rewind> rewind) throws SQLException {
        return rewind.filter(Rewind::keptCommitTimes).isPresent() && Sql.tracksCommitTimes(connection);
    }

    /** With the precision of a record's timestamp. */
    private static Optional<Instant> time(ResultSet row, String column) throws SQLException {
        return Optional.ofNullable(row.getObject(column, OffsetDateTime.class))
                .map(time -> time.toInstant().truncatedTo(ChronoUnit.MILLIS));
    }
}
