package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.it.sql.fixture.ConstantWriters;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.Recovery;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.operations.recovery.SlotReplay;
import io.outboxcdc.operations.recovery.selection.SelectionScope;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** A replay blocks writers for a bounded time, and discards nothing that only the slot holds. */
@Tag("ci")
class RedeliveryBesideWritersIT extends EachPostgresVersion {
    private final OutboxTables tables = OutboxTables.of(Optional.of(Pipeline.of(Map.of(
            "connector.class",
            connectorClass(),
            "plugin.name",
            "pgoutput",
            "publication.name",
            "outbox",
            "table.include.list",
            "public.outbox,public.captured",
            "transforms",
            "r",
            "transforms.r.type",
            "OutboxRouter",
            "transforms.r.table.include.list",
            "public.outbox",
            "transforms.r.message.prefix",
            "events"))));

    /** The next test reuses the database. */
    @AfterEach
    void resetSession() throws SQLException {
        database.run("SELECT pg_advisory_unlock_all()", "ALTER DATABASE " + database.name() + " RESET ALL");
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "day"})
    @Tag("smoke")
    void writersCommitWhileTheBacklogIsReinsertedAndTheirEventsFollowIt(String partitionBy) throws Exception {
        Upkeep.of(database, partitionBy);
        skipped(1);
        holdReplayOf(1);

        CompletableFuture<SlotReplay.Result> replay = replayUntilHeld(Recovery.WRITE_PAUSE);
        database.run(
                "SET lock_timeout = '1ms'",
                event(2),
                event(3),
                "RESET lock_timeout",
                "SELECT pg_advisory_unlock_all()");

        assertThat(replay.get().events()).isEqualTo(3);
        assertThat(Recovery.sent(database)).containsExactly("key-1", "key-2", "key-3");
        replay(Recovery.WRITE_PAUSE);
        assertThat(Recovery.sent(database)).as("after a rerun").containsExactly("key-1", "key-2", "key-3");
    }

    @Test
    void aReplayThatOutgrowsTheSlotsLimitNamesTheSettingAndLosesNothing() throws Exception {
        database.apply();
        skipped(1);
        holdReplayOf(1);

        CompletableFuture<SlotReplay.Result> replay = replayUntilHeld(Recovery.WRITE_PAUSE);
        database.loseSlot();
        database.run("SELECT pg_advisory_unlock_all()");

        assertThatThrownBy(replay::get).hasMessageContaining("max_slot_wal_keep_size");
        Recovery.recover(database, Instant.EPOCH);
        assertThat(Recovery.sent(database)).containsExactly("key-1");
    }

    @Test
    void catchingUpWithWritersDoesNotScanTheTable() throws Exception {
        database.apply();
        database.run(
                "INSERT INTO outbox (aggregate_type, aggregate_id, payload, created_at) SELECT 'old', n, '{}', '1969-01-01' FROM generate_series(1, 10000) n",
                "CREATE TABLE scanned (rows bigint)",
                "CREATE FUNCTION count_scanned() RETURNS trigger LANGUAGE plpgsql AS"
                        + " 'BEGIN INSERT INTO scanned VALUES (pg_stat_get_xact_tuples_returned(TG_RELID)); RETURN NEW; END'",
                "CREATE TRIGGER scanned AFTER INSERT ON outbox FOR EACH ROW WHEN (pg_backend_pid() <> "
                        + database.one("SELECT pg_backend_pid()") + ") EXECUTE FUNCTION count_scanned()");
        skipped(1);
        holdReplayOf(1);

        CompletableFuture<SlotReplay.Result> replay = replayUntilHeld(Recovery.WRITE_PAUSE);
        database.run(event(2), "SELECT pg_advisory_unlock_all()");

        assertThat(replay.get().events()).isEqualTo(2);
        assertThat(database.query("SELECT rows FROM scanned").stream().map(Long::valueOf))
                .hasSize(2)
                .allMatch(rows -> rows >= 10_000);
        assertThat(database.one("SELECT max(rows) - min(rows) FROM scanned")).isEqualTo("0");
    }

    @Test
    void theSessionDefaultsOfTheDatabaseCauseNoDuplicates() throws Exception {
        database.apply();
        for (String setting : List.of(
                "synchronous_commit = off",
                "default_transaction_isolation = 'repeatable read'",
                "lock_timeout = 1",
                "wal_sender_timeout = 1")) {
            database.run("ALTER DATABASE " + database.name() + " SET " + setting);
        }
        try (ConstantWriters writers = ConstantWriters.start(database, 1, "60s")) {
            replay(Recovery.WRITE_PAUSE);

            writers.awaitProgress();
            assertThat(writers.failures()).isEmpty();
        }

        flushWal();
        assertThat(database.query("SELECT encode(substring(data FROM 14 FOR 36), 'escape') FROM " + Recovery.CHANGES))
                .isEqualTo(database.query("SELECT id FROM outbox ORDER BY created_at"));
    }

    /** With a foreign key the replay holds the table lock; without one, the row that the writer retries. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplayThatBlocksAWriterTooLongIsRolledBack(boolean foreignKey) throws Exception {
        database.apply();
        skipped(1);
        if (foreignKey) {
            referenceOrders();
        }
        database.run(event(2));
        holdReplayOf(2);

        CompletableFuture<SlotReplay.Result> replay = replayUntilHeld(Duration.ofSeconds(2));
        try (Connection writer = database.connect();
                Statement retry = writer.createStatement()) {
            retry.execute("SET lock_timeout = '60s'; INSERT INTO outbox SELECT * FROM outbox ON CONFLICT DO NOTHING");
        }

        assertThatThrownBy(replay::get).hasMessageContaining("--max-write-pause");
        assertThat(database.one("SELECT count(*) FROM outbox")).isEqualTo("2");
        assertThat(sent()).containsExactly("key-2");
    }

    @Test
    void aWriterThatHoldsTheReferencedAggregateIsNotDeadlocked() throws Exception {
        database.apply();
        skipped(1);
        referenceOrders();
        database.run("BEGIN", "SELECT FROM orders FOR UPDATE");

        CompletableFuture<SlotReplay.Result> replay = replayUntilHeld(Recovery.WRITE_PAUSE);
        database.run(event(2), "COMMIT");

        assertThat(replay.get().events()).isEqualTo(2);
        assertThat(sent()).containsExactly("key-1", "key-2");
    }

    @ParameterizedTest
    @CsvSource({"deleted, false", "deleted, true", "message, false", "message, true", "captured, false"})
    void eventsThatExistOnlyInTheSlotAreKept(String kind, boolean duringReplay) throws Exception {
        database.apply();
        database.run("CREATE TABLE captured (note text)", "ALTER PUBLICATION outbox ADD TABLE captured");
        skipped(1);
        String write = switch (kind) {
                    case "deleted" -> event(2) + "; DELETE FROM outbox WHERE payload::text LIKE '%key-2%'";
                    case "message" -> "SELECT pg_logical_emit_message(true, 'events', 'key-2')";
                    default -> "INSERT INTO captured VALUES ('key-2')";
                }
                + "; " + event(3).replace("'7'", "'other'");
        if (!duringReplay) {
            database.run(write);
        }
        holdReplayOf(1);

        CompletableFuture<SlotReplay.Result> replay = replayUntilHeld(Recovery.WRITE_PAUSE);
        if (duringReplay) {
            database.run(write);
        }
        database.run("SELECT pg_advisory_unlock_all()");

        assertThat(replay.get().advancedTo()).isEmpty();
        assertThat(sent()).containsExactly("key-2", "key-3", "key-1");
    }

    @Test
    void anUnavailableSynchronizedStandbyIsFoundBeforeAnythingIsLocked() throws Exception {
        assumeTrue(version.compareTo(PostgresVersion.PG17) >= 0, "needs failover slots");
        database.apply();
        database.run(
                "SELECT pg_drop_replication_slot('outbox')",
                "SELECT pg_create_physical_replication_slot('standby_down')");
        try {
            database.run("ALTER SYSTEM SET synchronized_standby_slots = 'standby_down'", "SELECT pg_reload_conf()");
            await().until(() -> !database.one("SHOW synchronized_standby_slots").isEmpty());

            assertThatThrownBy(() -> Recovery.recover(database, Instant.EPOCH)).hasMessageContaining("standby_down");
            assertThat(database.query("SELECT slot_name FROM pg_replication_slots"))
                    .containsExactly("standby_down");
        } finally {
            database.run(
                    "ALTER SYSTEM RESET synchronized_standby_slots",
                    "SELECT pg_reload_conf()",
                    "SELECT pg_drop_replication_slot('standby_down')");
            await().until(() -> database.one("SHOW synchronized_standby_slots").isEmpty());
        }
    }

    String connectorClass() {
        return "io.debezium.connector.postgresql.PostgresConnector";
    }

    private void referenceOrders() throws SQLException {
        database.run(
                "CREATE TABLE orders (id text PRIMARY KEY)",
                "INSERT INTO orders VALUES ('7')",
                "ALTER TABLE outbox ADD FOREIGN KEY (aggregate_id) REFERENCES orders");
    }

    private void skipped(int number) throws SQLException {
        database.run(event(number));
        flushWal();
        database.run("SELECT pg_replication_slot_advance('outbox', pg_current_wal_flush_lsn())");
    }

    private void flushWal() throws SQLException {
        database.run("SET synchronous_commit = on", "SELECT pg_logical_emit_message(true, '', '')");
    }

    /** Suspends the replay's session at this event until the test releases its advisory lock. */
    private void holdReplayOf(int number) throws SQLException {
        database.run(
                "SELECT pg_advisory_lock(1)",
                "CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0 AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NEW; END'",
                "CREATE TRIGGER hold AFTER INSERT ON outbox FOR EACH ROW WHEN (NEW.payload::text LIKE '%key-" + number
                        + "%') EXECUTE FUNCTION hold()");
    }

    private CompletableFuture<SlotReplay.Result> replayUntilHeld(Duration maxWritePause) {
        CompletableFuture<SlotReplay.Result> result = new CompletableFuture<>();
        new Thread(() -> {
                    try {
                        result.complete(replay(maxWritePause));
                    } catch (SQLException | RuntimeException e) {
                        result.completeExceptionally(e);
                    }
                })
                .start();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> result.isDone()
                        || !database.query("SELECT pid FROM pg_locks WHERE NOT granted")
                                .isEmpty());
        return result;
    }

    private SlotReplay.Result replay(Duration maxWritePause) throws SQLException {
        try (Connection connection = database.connect()) {
            SelectionScope scope =
                    SelectionScope.of(connection, "outbox", tables, Optional.of(Instant.EPOCH), Long.MAX_VALUE);
            return new SlotReplay(scope, Optional.empty(), maxWritePause)
                    .perform("outbox", Recovery.address(database), step -> {});
        }
    }

    /** Rows and messages. */
    private List<String> sent() throws SQLException {
        await().until(() -> database.one("SELECT active FROM pg_replication_slots WHERE slot_name = 'outbox'")
                .equals("f"));
        return database.query("""
                SELECT mark FROM pg_logical_slot_peek_binary_changes('outbox', NULL, NULL, 'proto_version', '1', 'publication_names', 'outbox', 'messages', 'true'),
                    substring(encode(data, 'escape') FROM 'key-[0-9]+') AS mark WHERE mark IS NOT NULL""");
    }

    private static String event(int number) {
        return "INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('order', '7', '\"key-" + number
                + "\"')";
    }
}
