package io.outboxcdc.boot;

import io.outboxcdc.client.outbox.Outbox;
import org.springframework.jdbc.core.JdbcTemplate;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;

import static org.assertj.core.api.Assertions.assertThat;

final class LockedWrites {

    private LockedWrites() {}

    /** Holds an aggregate's lock until {@code write} waits for it, and checks the times of all rows in the outbox. */
    static void assertCreatedAfterTheLock(String url, String type, String id, Runnable write) throws SQLException {
        JdbcTemplate database = Postgres.jdbc(url);
        try (Connection holder = DriverManager.getConnection(url)) {
            holder.setAutoCommit(false);
            Outbox.create().lock(holder, type, id);
            CompletableFuture<Void> writer = CompletableFuture.runAsync(write, task -> new Thread(task).start());
            ListenerFixture.eventually(() -> assertThat(
                            database.queryForList("SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted"))
                    .isNotEmpty());
            String beforeRelease = database.queryForObject("SELECT clock_timestamp()::text", String.class);

            holder.commit();

            assertThat(writer).succeedsWithin(Program.PATIENCE);
            assertThat(database.queryForList(
                            "SELECT created_at > ?::timestamptz FROM outbox", Boolean.class, beforeRelease))
                    .containsOnly(true);
        }
    }
}
