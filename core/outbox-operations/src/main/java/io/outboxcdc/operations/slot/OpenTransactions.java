package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Waits for open write transactions while the old slot still exists. A new slot would wait for them too, and miss their writes.
 * Uses {@code pg_locks}, which every role can read.
 */
public final class OpenTransactions {

    private static final Duration SOON = Duration.ofSeconds(1);
    private static final long POLL_MILLIS = 100;

    private static final String OPEN = """
            SELECT l.transactionid::text, coalesce('prepared transaction ' || quote_literal(p.gid), 'process ' || l.pid)
            FROM pg_locks l LEFT JOIN pg_prepared_xacts p ON p.transaction = l.transactionid
            WHERE l.locktype = 'transactionid' AND l.mode = 'ExclusiveLock' AND l.granted
                AND l.pid IS DISTINCT FROM pg_backend_pid()
            """;

    private OpenTransactions() {}

    /** Returns the owners of the transactions that outlast the wait. {@code waiting} is notified once if they do not end soon. */
    public static List<String> await(Connection connection, Duration atMost, Consumer<List<String>> waiting)
            throws SQLException, InterruptedException {
        long begin = System.nanoTime();
        boolean notified = false;
        Map<String, String> open = read(connection);
        while (!open.isEmpty() && System.nanoTime() - begin < atMost.toNanos()) {
            if (!notified && System.nanoTime() - begin > SOON.toNanos()) {
                waiting.accept(names(open));
                notified = true;
            }
            Thread.sleep(POLL_MILLIS);
            open.keySet().retainAll(read(connection).keySet());
        }
        return names(open);
    }

    private static List<String> names(Map<String, String> open) {
        return open.values().stream().distinct().toList();
    }

    private static Map<String, String> read(Connection connection) throws SQLException {
        Map<String, String> open = new LinkedHashMap<>();
        Sql.forEach(connection, OPEN, row -> open.put(row.getString(1), row.getString(2)));
        return open;
    }
}
