package io.outboxcdc.pipeline.deadletter;

import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.DEAD_LETTER;

/**
 * The table {@code <outbox>_dead_letter}, which the first redrive or discard creates. It lists every letter of its outbox up to its highest
 * offset, so only newer letters need to be read from Kafka. It is in PostgreSQL so that it commits together with a redriven row.
 *
 * @param exists without the table, all letters are unresolved
 */
public record DeadLetterJournal(Connection connection, TableName table, boolean exists) {

    private static final String IN_RANGE =
            " FROM %s WHERE topic_id = ? AND record_partition = ? AND record_offset >= ?";

    public static DeadLetterJournal of(Connection connection, TableName outbox) throws SQLException {
        StoredTable journal = OutboxStore.probe(connection, outbox, DEAD_LETTER);
        return new DeadLetterJournal(
                connection, new TableName(journal.home().schema(), DEAD_LETTER.nameBeside(outbox)), journal.exists());
    }

    /** The {@linkplain DeadLetter#fingerprint fingerprints} of all letters of discarded events, including those of earlier redrives. */
    public Set<UUID> discarded() throws SQLException {
        return Set.copyOf(query(
                "SELECT letter_fingerprint FROM %1$s WHERE state = 'discarded' UNION ALL SELECT letter_fingerprint FROM %1$s WHERE state = 'redriven'"
                        + " AND event_id IN (SELECT event_id FROM %1$s WHERE state = 'discarded' AND event_id <> '')",
                row -> row.getObject(1, UUID.class)));
    }

    /** {@code redriven}, {@code discarded} or {@code delivered} for those of the letters that are resolved, by fingerprint. */
    Map<UUID, String> resolutions(List<DeadLetter> letters) throws SQLException {
        Map<UUID, String> states = new HashMap<>();
        query(
                        "SELECT letter_fingerprint, state FROM %s WHERE letter_fingerprint = ANY (?) AND state <> 'unresolved'",
                        row -> Map.entry(row.getObject(1, UUID.class), row.getString(2)),
                        connection.createArrayOf(
                                "uuid",
                                letters.stream().map(DeadLetter::fingerprint).toArray()))
                .forEach(state -> states.put(state.getKey(), state.getValue()));
        return states;
    }

    /** The offset after the last letter that the journal lists. */
    long end(Range range) throws SQLException {
        return offset("SELECT record_offset + 1" + IN_RANGE + " ORDER BY record_offset DESC", range)
                .orElse(range.start());
    }

    long firstUnresolved(Range range) throws SQLException {
        long end = end(range);
        String unresolved = "SELECT record_offset" + IN_RANGE + " AND state = 'unresolved' ORDER BY 1";
        return Math.min(end, offset(unresolved, range).orElse(end));
    }

    List<Map.Entry<String, Long>> unresolvedBefore(Range range, long end) throws SQLException {
        return inRange(
                "SELECT reason, count(*)" + IN_RANGE + " AND state = 'unresolved' AND record_offset < " + end
                        + " GROUP BY 1",
                range,
                row -> Map.entry(row.getString(1), row.getLong(2)));
    }

    private Optional<Long> offset(String sql, Range range) throws SQLException {
        return inRange(sql + " LIMIT 1", range, row -> row.getLong(1)).stream().findFirst();
    }

    private <T> List<T> inRange(String sql, Range range, RowMapper<T> mapper) throws SQLException {
        return query(sql, mapper, range.topicId(), range.partition().partition(), range.start());
    }

    private <T> List<T> query(String sql, RowMapper<T> mapper, Object... values) throws SQLException {
        return exists ? Sql.list(connection, sql.formatted(table.sql()), mapper, values) : List.of();
    }
}
