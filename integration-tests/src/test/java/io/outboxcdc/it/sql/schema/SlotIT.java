package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.Recovery;
import io.outboxcdc.it.sql.fixture.ScriptFolder;
import io.outboxcdc.it.sql.fixture.ShardedDatabase;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.SqlScripts.Applied;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

/** The slot comes first, is never made again in silence, and is refused when it cannot serve. */
class SlotIT extends EachPostgresVersion {
    private static final String SLOTS = "SELECT slot_name FROM pg_replication_slots";

    @Test
    void itIsRegisteredWithThePositionFromWhichItDelivers() throws SQLException {
        database.apply();

        assertThat(database.one("SELECT format('%s %s %s', r.slot_name, r.publication_name,"
                        + " r.registered_lsn = s.confirmed_flush_lsn)"
                        + " FROM outbox_slot r JOIN pg_replication_slots s USING (slot_name)"))
                .isEqualTo("outbox outbox t");
    }

    @Test
    void theSlotIsAFailoverSlotByDefault() throws SQLException {
        assumeThat(version.isAtLeast(17)).as("failover slots").isTrue();

        database.apply();
        database.apply(SqlScripts.inFolder(TestDatabase.SCRIPTS)
                .with("outbox.slot_name", "plain")
                .with("outbox.slot_failover", "off"));

        assertThat(database.query(SLOTS + " WHERE failover")).containsExactly("outbox");
        assertThat(database.query("SELECT slot_name FROM outbox_slot ORDER BY 1"))
                .containsExactly("outbox", "plain");
    }

    @Test
    void aRegisteredSlotThatIsMissingIsNotRecreated() throws SQLException {
        database.apply();
        database.run(Events.INSERT, "SELECT pg_drop_replication_slot('outbox')");

        assertThatThrownBy(database::apply)
                .hasMessageContaining("slot outbox is registered in outbox_cdc.outbox_slot and does not exist");
        assertThat(database.query(SLOTS)).isEmpty();
    }

    @Test
    @RequiresProgram("psql")
    void eventsOfALostSlotAreReplayedAsDocumented() throws Exception {
        database.apply();
        database.run("CREATE ROLE shop LOGIN", "GRANT outbox_writer TO shop");
        database.runAs("shop", Events.INSERT, Events.INSERT);
        database.run("ALTER TABLE outbox ADD tenant text", "UPDATE outbox SET tenant = 'acme'");
        database.run("SELECT pg_drop_replication_slot('outbox')");

        database.run(
                "REVOKE INSERT ON outbox FROM outbox_writer", "DELETE FROM outbox_slot WHERE slot_name = 'outbox'");
        assertThatThrownBy(() -> database.runAs("shop", Events.INSERT)).hasMessageContaining("permission denied");
        Shell.run(
                DocumentedBlocks.of("docs/how-to/recover-and-fail-over.md#without-outboxctl", "sh")
                        .get(0),
                Map.of("JDBC_URL", "postgresql://postgres@127.0.0.1:" + database.port() + "/" + database.name()));
        database.runAs("shop", Events.INSERT);

        assertThat(database.insertsInSlot()).isEqualTo(3);
        assertThat(database.one("SELECT count(*) FROM outbox WHERE tenant = 'acme'"))
                .isEqualTo("2");
        assertThat(database.query("SELECT slot_name FROM outbox_slot WHERE NOT owes_events"))
                .containsExactly("outbox");
    }

    @Test
    void theDocumentedReplayOfOneShardLeavesTheOthersAlone() throws Exception {
        assumeThat(version.isAtLeast(15)).as("row filters").isTrue();
        ShardedDatabase sharded = new ShardedDatabase(database);
        database.install(ShardedDatabase.scripts(2));
        sharded.write();
        List<String> first = sharded.consume("outbox_1_of_2");
        sharded.consume("outbox_2_of_2");
        SqlScripts replay = Recovery.replayScript("2020-01-01");

        assertThatThrownBy(() -> database.apply(replay.with("outbox.replay_shard", "orders")))
                .hasMessageContaining("outbox.replay_shard");
        database.apply(replay.with("outbox.replay_shard", "outbox_1_of_2"));

        assertThat(sharded.consume("outbox_1_of_2")).isNotEmpty().isEqualTo(first);
        assertThat(sharded.consume("outbox_2_of_2")).isEmpty();
    }

    @Test
    void theDocumentedReplayKeepsTheCommitOrderOfWritersThatTakeNoLock(@TempDir Path folder) throws Exception {
        database = databases.create(
                version, Map.of("wal_level", "logical", "synchronous_commit", "on", "track_commit_timestamp", "on"));
        database.apply();
        try (Connection slow = database.connect()) {
            slow.setAutoCommit(false);
            Sql.execute(slow, Events.insertWith("payload", "'\"key-2\"'"));
            Sql.execute(slow, Events.insertWith("payload", "'\"key-3\"'"));
            database.run(Events.insertWith("payload", "'\"key-1\"'"));
            slow.commit();
        }

        for (int recovery = 0; recovery < 2; recovery++) {
            Recovery.recoverByHand(database, folder);

            assertThat(Recovery.sent(database)).containsExactly("key-1", "key-2", "key-3");
        }
    }

    @Test
    void aSlotThatCannotServeIsRefused() throws SQLException {
        TestDatabase other = databases.create(version);

        database.run("SELECT pg_create_physical_replication_slot('outbox')");
        assertThatThrownBy(database::apply).hasMessageContaining("it is a physical slot");

        database.run("SELECT pg_drop_replication_slot('outbox')");
        database.run("SELECT pg_create_logical_replication_slot('outbox', 'test_decoding')");
        assertThatThrownBy(database::apply).hasMessageContaining("its plugin is test_decoding, not pgoutput");

        database.run("SELECT pg_drop_replication_slot('outbox')");
        other.run("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
        assertThatThrownBy(database::apply)
                .hasMessageContaining("it belongs to database " + other.name() + ", not to " + database.name());
    }

    @Test
    void aSlotBeforeItsPublicationIsRefused(@TempDir Path before, @TempDir Path slot) throws Exception {
        database.apply(ScriptFolder.only(before, "10_roles.sql", "15_event_rules.sql", "20_outbox.sql"));

        assertThatThrownBy(() -> database.apply(ScriptFolder.only(slot, "40_slot.sql")))
                .hasMessageContaining("publication outbox does not exist")
                .hasMessageContaining("Apply 30_publication.sql first");
    }

    @Test
    void slotCreationWaitsForOpenWritersAndReportsThat() throws Exception {
        try (Connection writer = database.connect();
                Statement statement = writer.createStatement()) {
            writer.setAutoCommit(false);
            statement.execute("CREATE TABLE business ()");
            CompletableFuture<List<Applied>> applied =
                    CompletableFuture.supplyAsync(this::applyQuietly, Thread.ofPlatform()::start);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(3))
                    .until(() -> database.query(SLOTS).contains("outbox"));

            assertThat(applied).isNotDone();
            writer.commit();

            assertThat(applied.get(3, TimeUnit.MINUTES))
                    .filteredOn(script -> script.name().equals("40_slot.sql"))
                    .flatExtracting(Applied::notices)
                    .anySatisfy(
                            notice -> assertThat(notice.toString()).contains("waits for the open transactions of pid"));
        }
    }

    private List<Applied> applyQuietly() {
        try (Connection installer = database.connect()) {
            return SqlScripts.inFolder(TestDatabase.SCRIPTS).applyTo(installer);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    /** Creating a slot waits for open transactions, and decodes those that start and commit meanwhile. */
    @Test
    void itIsCreatedWhileOtherSessionsRunDdl() throws Exception {
        database.apply();
        SqlScripts script = SqlScripts.inFolder(TestDatabase.SCRIPTS).only("40_slot.sql");
        FutureTask<?> creation = new FutureTask<>(() -> database.apply(script.with("outbox.slot_name", "busy")));
        try (Connection one = database.connect();
                Connection other = database.connect()) {
            List<Connection> writers = List.of(one, other);
            Sql.execute(one, "BEGIN; DO $$BEGIN PERFORM txid_current(); END$$");
            new Thread(creation).start();
            for (int turn = 1; !creation.isDone(); turn++) {
                Sql.execute(writers.get(turn % 2), "BEGIN; DO $$BEGIN PERFORM txid_current(), pg_sleep(0.1); END$$");
                database.runAs("postgres", "CREATE TABLE t" + turn + " ()");
                Sql.execute(writers.get((turn + 1) % 2), "COMMIT");
            }
        }
        creation.get();

        assertThat(database.query(SLOTS)).contains("busy");
    }
}
