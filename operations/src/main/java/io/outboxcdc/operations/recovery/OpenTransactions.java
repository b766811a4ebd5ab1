package io.outboxcdc.operations.recovery;

import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Waits for the write transactions that are open now. Uses {@code pg_locks}, which every role can read. */
final class OpenTransactions {

    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final String OPEN = """
            SELECT l.transactionid::text, coalesce('prepared transaction ' || quote_literal(p.gid), 'process ' || l.pid)
            FROM pg_locks l LEFT JOIN pg_prepared_xacts p ON p.transaction = l.transactionid
            WHERE l.locktype = 'transactionid' AND l.mode = 'ExclusiveLock' AND l.granted
                AND l.pid IS DISTINCT FROM pg_backend_pid()
            """;

    private static final String OF_TABLES = """
            AND l.virtualtransaction IN (
                SELECT virtualtransaction FROM pg_locks JOIN pg_database d ON d.oid = database AND datname = current_database()
                WHERE mode = 'RowExclusiveLock' AND ARRAY(SELECT relid FROM pg_partition_ancestors(relation)) || relation::regclass && ?::text[]::regclass[])""";

    private OpenTransactions() {}

    /**
     * Call it while the old slot still exists. A new slot would wait for these transactions too, and miss their writes. Refuses the
     * operation if one outlasts the wait.
     */
    static void await(Connection connection, String slot, Consumer<String> progress)
            throws SQLException, InterruptedException {
        SlotChange.refuse(
                slot,
                await(connection, read(connection, OPEN), progress).stream().toList());
    }

    /** Waits only for the writers of these tables and their partitions. */
    static void awaitWriters(Connection connection, List<TableName> tables, Consumer<String> progress)
            throws SQLException, InterruptedException {
        Object names = tables.stream().map(TableName::sql).toArray(String[]::new);
        Optional<String> problem = await(connection, read(connection, OPEN + OF_TABLES, names), progress);
        if (problem.isPresent()) {
            throw new SQLException(problem.get());
        }
    }

    private static Optional<String> await(Connection connection, Map<String, String> open, Consumer<String> progress)
            throws SQLException, InterruptedException {
        if (open.isEmpty() || endWithin(SOON, connection, open)) {
            return Optional.empty();
        }
        progress.accept("Waiting for open transactions to end: " + names(open) + ".");
        return endWithin(LIMIT, connection, open)
                ? Optional.empty()
                : Optional.of("a new slot must wait for transactions that have been open for over " + LIMIT.toMinutes()
                        + " minutes: " + names(open) + ". Retry when they have ended.");
    }

    /** Removes the transactions that end from {@code open}, and returns whether all did. */
    private static boolean endWithin(Duration limit, Connection connection, Map<String, String> open)
            throws SQLException, InterruptedException {
        return Poll.until(
                () -> {
                    open.keySet().retainAll(read(connection, OPEN).keySet());
                    return open.isEmpty();
                },
                ended -> ended,
                limit,
                PAUSE);
    }

    private static String names(Map<String, String> open) {
        return open.values().stream().distinct().collect(Collectors.joining(", "));
    }

    private static Map<String, String> read(Connection connection, String query, Object... values) throws SQLException {
        Map<String, String> open = new LinkedHashMap<>();
        Sql.forEach(connection, query, row -> open.put(row.getString(1), row.getString(2)), values);
        return open;
    }
}
