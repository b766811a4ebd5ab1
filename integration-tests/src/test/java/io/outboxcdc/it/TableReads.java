package io.outboxcdc.it;

import io.outboxcdc.admin.internal.jdbc.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

import static org.awaitility.Awaitility.await;

/** Counts the outbox rows that a piece of work reads, from PostgreSQL's statistics. */
public final class TableReads {

    public interface Work {
        void run() throws Exception;
    }

    private static final String ROWS = """
            SELECT sum(seq_tup_read + coalesce(idx_tup_fetch, 0)) FROM pg_stat_user_tables
            WHERE relid = 'outbox'::regclass OR relid IN (SELECT relid FROM pg_partition_tree('outbox'))""";

    private static final String OTHER_SESSIONS = """
            EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND backend_type = 'client backend'
                AND usename <> 'outbox_cdc' AND backend_start > (SELECT backend_start FROM pg_stat_activity WHERE pid = pg_backend_pid()))""";

    private TableReads() {}

    /** The work must close its connections, because a session may report only when it ends. */
    public static long of(Callable<Connection> database, Work work) throws Exception {
        try (Connection observer = database.call()) {
            long before = settled(observer);
            work.run();
            await().atMost(Duration.ofSeconds(30)).until(() -> !Sql.isTrue(observer, OTHER_SESSIONS));
            return settled(observer) - before;
        }
    }

    /** PostgreSQL 14 publishes statistics every 500 ms. */
    private static long settled(Connection observer) throws SQLException {
        AtomicLong rows = new AtomicLong(Sql.number(observer, ROWS));
        await().pollInterval(Duration.ofMillis(600))
                .until(() -> rows.getAndSet(Sql.number(observer, ROWS)) == rows.get());
        return rows.get();
    }
}
