package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Waits for open write transactions while the old slot still exists. A new slot would wait for them too, and miss their writes.
 * Uses {@code pg_locks}, which every role can read.
 */
final class OpenTransactions {

    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final long POLL_MILLIS = 100;

    private static final String OPEN = """
            SELECT l.transactionid::text, coalesce('prepared transaction ' || quote_literal(p.gid), 'process ' || l.pid)
            FROM pg_locks l LEFT JOIN pg_prepared_xacts p ON p.transaction = l.transactionid
            WHERE l.locktype = 'transactionid' AND l.mode = 'ExclusiveLock' AND l.granted
                AND l.pid IS DISTINCT FROM pg_backend_pid()
            """;

    private OpenTransactions() {}

    /** Refuses the operation if a transaction outlasts the wait. */
    static void await(Connection connection, String slot, Consumer<String> progress)
            throws SQLException, InterruptedException {
        long begin = System.nanoTime();
        boolean notified = false;
        Map<String, String> open = read(connection);
        while (!open.isEmpty() && System.nanoTime() - begin < LIMIT.toNanos()) {
            if (!notified && System.nanoTime() - begin > SOON.toNanos()) {
                progress.accept("Waiting for open transactions to end: " + names(open) + ".");
                notified = true;
            }
            Thread.sleep(POLL_MILLIS);
            open.keySet().retainAll(read(connection).keySet());
        }
        if (!open.isEmpty()) {
            SlotChange.refuse(
                    slot,
                    List.of("a new slot must wait for transactions that have been open for over " + LIMIT.toMinutes()
                            + " minutes: " + names(open) + ". End them and retry."));
        }
    }

    private static String names(Map<String, String> open) {
        return open.values().stream().distinct().collect(Collectors.joining(", "));
    }

    private static Map<String, String> read(Connection connection) throws SQLException {
        Map<String, String> open = new LinkedHashMap<>();
        Sql.forEach(connection, OPEN, row -> open.put(row.getString(1), row.getString(2)));
        return open;
    }
}
