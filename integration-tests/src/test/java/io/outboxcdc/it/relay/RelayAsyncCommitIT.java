package io.outboxcdc.it.relay;

import io.outboxcdc.pipeline.postgres.Sql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** With {@code synchronous_commit=off}, a row is visible before it is durable. A crash must not undo an event that Kafka has. */
@Tag("full")
class RelayAsyncCommitIT extends OnRelayStack {

    private static final Duration SOON = Duration.ofMinutes(1);

    /** Marking a row would flush the WAL, so it waits for the test. */
    private static final String DELAY_MARKS = """
            CREATE FUNCTION await_test() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0 AS
                'BEGIN PERFORM pg_advisory_xact_lock_shared(1); RETURN NEW; END';
            CREATE TRIGGER await_test BEFORE UPDATE OF published_at ON outbox FOR EACH ROW EXECUTE FUNCTION await_test()""";

    @Test
    void anEventIsDurableBeforeItIsPublished() throws Exception {
        outbox.execute(DELAY_MARKS);
        outbox.execute("ALTER SYSTEM SET wal_writer_delay = '10s'");
        outbox.execute("SELECT pg_reload_conf()");
        stack.relay("async", Map.of("lease.duration.ms", "60000")).awaitReady();

        try (Connection writer = stack.connect()) {
            Sql.execute(writer, "SET synchronous_commit = off");
            // The first event also records its topic, which flushes the WAL.
            for (int event = 0; event < 4; event++) {
                UUID id = UUID.randomUUID();
                Sql.execute(writer, "SELECT pg_advisory_lock(1)");
                String inserted = Sql.text(
                        writer,
                        "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES (?, 'order', '7', '{}')"
                                + " RETURNING pg_current_wal_insert_lsn()",
                        id);

                topics.await("outbox.event.order", id, SOON);

                assertThat(Sql.isTrue(writer, "pg_current_wal_flush_lsn() > ?::pg_lsn", inserted))
                        .as("event %d is flushed", event)
                        .isTrue();
                Sql.execute(writer, "SELECT pg_advisory_unlock(1)");
                await().atMost(SOON)
                        .until(() -> stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL") == 0);
            }
        }
    }
}
