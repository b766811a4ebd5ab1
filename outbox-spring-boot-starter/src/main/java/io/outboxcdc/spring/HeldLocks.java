package io.outboxcdc.spring;

import io.outboxcdc.client.outbox.internal.AggregateLocks;
import io.outboxcdc.sql.internal.task.Jdbc;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.IllegalTransactionStateException;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The aggregate locks that one open transaction has taken. They keep a thread from waiting for a transaction that it has
 * suspended, which PostgreSQL cannot recognize as a deadlock.
 *
 * <p>A conflict is found in memory. Only then is the database asked to confirm it, because an SQL error or a rollback to a
 * savepoint releases locks early, and because the two transactions may be in different databases.
 */
final class HeldLocks {

    private static final ThreadLocal<@Nullable Map<ConnectionHolder, HeldLocks>> OF_THREAD = new ThreadLocal<>();

    /** Finds a lock that the given backend holds, or that any other backend holds if the pid is 0. */
    private static final String CONFLICT = """
            SELECT name FROM unnest(?::text[]) AS name, pg_locks
            WHERE locktype = 'advisory' AND granted AND mode = 'ExclusiveLock' AND objsubid = 1
                AND (classid::bigint << 32 | objid::bigint) = hashtextextended(name, 0)
                AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
                AND pid <> pg_backend_pid() AND ? IN (pid, 0)
            LIMIT 1""";

    private final Connection connection;
    private final Set<String> names = new HashSet<>();
    private boolean precedeSavepoint;

    private HeldLocks(Connection connection) {
        this.connection = connection;
    }

    /** Throws if another transaction of this thread holds one of the locks that {@code transaction} is about to take. */
    @SuppressWarnings("ReferenceEquality") // A holder stands for one transaction.
    static void requireNoSelfWait(ConnectionHolder transaction, AggregateLocks wanted) throws SQLException {
        Map<ConnectionHolder, HeldLocks> open = OF_THREAD.get();
        if (open == null) {
            return;
        }
        for (Map.Entry<ConnectionHolder, HeldLocks> other : open.entrySet()) {
            if (other.getKey() == transaction) {
                continue;
            }
            Optional<String> conflict = other.getValue().conflict(transaction.getConnection(), wanted);
            if (conflict.isPresent()) {
                throw new IllegalTransactionStateException("AGGREGATE_LOCKED_BY_CALLER: cannot lock aggregate '"
                        + conflict.get() + "'. An enclosing transaction of this thread holds its lock and is suspended,"
                        + " as by REQUIRES_NEW, so this one would wait forever. Publish both events in one transaction,"
                        + " run the inner transaction before the outer one publishes or after it completes, or give the"
                        + " inner event another aggregate type. See docs/how-to/write-events.md#lock-the-aggregate.");
            }
        }
    }

    static void add(ConnectionHolder transaction, List<String> taken) {
        if (taken.isEmpty()) {
            return;
        }
        Map<ConnectionHolder, HeldLocks> open = OF_THREAD.get();
        if (open == null) {
            open = new HashMap<>();
            OF_THREAD.set(open);
        }
        open.computeIfAbsent(transaction, holder -> new HeldLocks(holder.getConnection()))
                .names
                .addAll(taken);
    }

    /** The number of locks that the transaction would hold with these. */
    static int countWith(ConnectionHolder transaction, List<String> wanted) {
        Set<String> held = of(transaction).map(locks -> locks.names).orElse(Set.of());
        return held.size()
                + (int) wanted.stream().filter(name -> !held.contains(name)).count();
    }

    static void savepointSet(ConnectionHolder transaction) {
        of(transaction).ifPresent(held -> held.precedeSavepoint = true);
    }

    private static Optional<HeldLocks> of(ConnectionHolder transaction) {
        return Optional.ofNullable(OF_THREAD.get()).map(open -> open.get(transaction));
    }

    static void completed(ConnectionHolder transaction) {
        Map<ConnectionHolder, HeldLocks> open = OF_THREAD.get();
        if (open != null) {
            open.remove(transaction);
        }
        if (open == null || open.isEmpty()) {
            OF_THREAD.remove();
        }
    }

    private Optional<String> conflict(Connection waiter, AggregateLocks wanted) throws SQLException {
        String[] shared = Stream.concat(wanted.names().stream(), wanted.types().stream())
                .filter(names::contains)
                .toArray(String[]::new);
        if (shared.length == 0) {
            return Optional.empty();
        }
        int pid = backendPid();
        // A failed transaction has released its locks, except those that it took before a savepoint.
        return pid == 0 && !precedeSavepoint
                ? Optional.empty()
                : Jdbc.first(waiter, CONFLICT, row -> row.getString(1), shared, pid);
    }

    /** Returns 0 if the transaction has failed. The driver's own value would be wrong behind a pooler. */
    private int backendPid() {
        try {
            return Jdbc.first(connection, "SELECT pg_backend_pid()", row -> row.getInt(1))
                    .orElse(0);
        } catch (SQLException e) {
            return 0;
        }
    }
}
