package io.outboxcdc.delivery.rule;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.ContentDigest;
import io.outboxcdc.delivery.topic.EventId;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.delivery.topic.RecordTable;
import io.outboxcdc.pipeline.postgres.Sql;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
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
     * @param unproven those of {@code records} that may be an earlier row's, because neither time nor content tells
     * @param withoutRow the ids that no row has now, so that their records cannot belong to a row that appears later
     */
    public record Match(
            List<ConsumerRecord<byte[], byte[]>> records,
            Set<String> reused,
            Set<ConsumerRecord<byte[], byte[]>> unproven,
            Set<String> withoutRow) {}

    /** Whose record it is. If rows share an id, the last constant that applies to any of them counts. */
    private enum Owner {
        EARLIER_ROW,
        UNPROVEN,
        THIS_ROW
    }

    private final Connection connection;
    private final Routes routes;
    private final EventTopics topics;
    private final Optional<Rewind> rewind;
    private final Map<RowIdentity, String> queries = new LinkedHashMap<>();
    private final HistoryBreaks breaks;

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
        breaks = queries.isEmpty() ? HistoryBreaks.NONE : HistoryBreaks.read(connection);
    }

    /** Looks up the rows of records that were read through {@link ContentDigest}. */
    public Match match(List<ConsumerRecord<byte[], byte[]>> batch) throws SQLException {
        if (queries.isEmpty() || batch.isEmpty()) {
            return new Match(batch, Set.of(), Set.of(), Set.of());
        }
        Map<String, List<ConsumerRecord<byte[], byte[]>>> byId = batch.stream()
                .filter(record -> RecordTable.hasRowId(record)
                        && EventId.parse(HeaderText.id(record)).isEmpty())
                .collect(Collectors.groupingBy(HeaderText::id));
        Set<String> withoutRow = new HashSet<>(byId.keySet());
        IdentityHashMap<ConsumerRecord<byte[], byte[]>, Owner> owners = new IdentityHashMap<>();
        for (Map.Entry<RowIdentity, String> query : queries.entrySet()) {
            MappedTable table = query.getKey().table();
            Duration margin = query.getKey().margin();
            Sql.forEach(connection, query.getValue() + table.idIn(List.copyOf(byId.keySet())), row -> {
                withoutRow.remove(row.getString("id"));
                Route route = routes.of(table, row.getString("type"));
                for (ConsumerRecord<byte[], byte[]> record : byId.getOrDefault(row.getString("id"), List.of())) {
                    if (topics.isDeadLetter(record) || route.accepts(record.topic())) {
                        owners.merge(
                                record, owner(record, row, margin), BinaryOperator.maxBy(Comparator.naturalOrder()));
                    }
                }
            });
        }
        return new Match(
                batch.stream()
                        .filter(record -> owners.get(record) != Owner.EARLIER_ROW)
                        .toList(),
                batch.stream()
                        .filter(record -> owners.get(record) == Owner.EARLIER_ROW)
                        .map(HeaderText::id)
                        .collect(Collectors.toSet()),
                batch.stream()
                        .filter(record -> owners.get(record) == Owner.UNPROVEN)
                        .collect(Collectors.toSet()),
                withoutRow);
    }

    /** Without their times, any record of a promoted server can be unproven, however new it is. */
    public boolean knowsPromotionTimes() {
        return !breaks.promotions().isEmpty();
    }

    private Owner owner(ConsumerRecord<byte[], byte[]> record, ResultSet row, Duration margin) throws SQLException {
        Instant captured = Instant.ofEpochMilli(record.timestamp());
        Optional<Instant> created = time(row, "created");
        Instant earliest = created.map(time -> time.minus(margin)).orElse(Instant.MIN);
        Instant latest = created.map(time -> time.plus(margin)).orElse(Instant.MAX);
        boolean differs = !topics.isDeadLetter(record)
                && (ContentDigest.differ(record.key(), row.getBytes("key"))
                        || ContentDigest.differ(record.value(), row.getBytes("payload")));
        Optional<Instant> committed = time(row, "committed");
        boolean afterOffset = rewind.map(Rewind::after)
                .filter(latest::isAfter)
                .filter(committed.orElse(latest)::isAfter)
                .isPresent();
        boolean earlier;
        if (record.timestamp() < 0) {
            earlier = differs;
        } else if (afterOffset) {
            // The offset does not cover this row, so one sign is enough.
            earlier = differs || captured.isBefore(committed.orElse(earliest));
        } else {
            earlier = differs ? captured.isBefore(latest) : breaks.hasBreakBetween(captured, earliest);
        }
        if (earlier) {
            return Owner.EARLIER_ROW;
        }
        boolean mayBeRewound = rewind.isPresent()
                ? afterOffset || !rewind.get().isKnown()
                : breaks.mayHavePromotionBetween(captured, latest);
        // An identical record is as good as the row's own.
        return mayBeRewound && captured.isBefore(committed.orElse(latest)) && !RowIdentity.isIdentical(record, row)
                ? Owner.UNPROVEN
                : Owner.THIS_ROW;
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
