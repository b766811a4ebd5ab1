package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.ShardedDatabase;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.it.sql.schema.SchemaUpgradeIT;
import io.outboxcdc.sql.SqlScripts;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.sql.recovery.TaskStart.CREATES_SLOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** A task without an offset creates no slot that would lack the events of an installed one, and is free to create any other. */
@Tag("full")
class SlotCreationIT extends EachPostgresVersion {

    private static final String RECEIPT = """
            UPDATE outbox_slot r SET delivered_lsn = confirmed_flush_lsn, delivered_at = clock_timestamp(),
                receipt = jsonb_build_object('connector', 'outbox', 'cluster', '', 'lsn', confirmed_flush_lsn)
            FROM pg_replication_slots s WHERE s.slot_name = r.slot_name""";

    @ParameterizedTest
    @Tag("ci")
    @ValueSource(strings = {"outbox", "renamed"})
    void aSlotThatHasBeenReadStillPreventsAnother(String connector) throws Exception {
        installAndDeliver();

        assertRefused(newSlot().with("name", connector), "outbox");
    }

    /** The copy waits while the original reads the slot, and gets its turn when that stops. */
    @ParameterizedTest
    @Tag("ci")
    @CsvSource({"copy, f", "outbox, t"})
    void onlyTheConnectorThatReadsTheSlotSuspendsRetention(String connector, String suspended) throws Exception {
        installAndDeliver();

        assertThatThrownBy(TaskStart.on(database).with("name", connector)::withoutOffset)
                .hasMessageStartingWith("OFFSET_GAP:");

        assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo(suspended);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0"})
    void onTheSqlOfEachReleaseOnlyTheInstalledSlotIsAccepted(String release) throws Exception {
        database.apply(SchemaUpgradeIT.released(release));
        assertThat(TaskStart.on(database).withoutOffset()).isNotEqualTo(CREATES_SLOT);
        database.run(Events.INSERT, "SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");

        assertRefused(newSlot(), "outbox");
    }

    @Test
    void aNewNameDoesNotReplaceTheRecoveryOfALostSlot() throws Exception {
        installAndDeliver();
        database.loseSlot();

        assertRefused(newSlot().with("name", "renamed"), "outbox");
    }

    @Test
    void aMissingSlotStopsOnlyTheConnectorThatReadIt() throws Exception {
        installAndDeliver();
        database.run("SELECT pg_drop_replication_slot('outbox')");

        assertRefused(newSlot(), "outbox");
        assertThat(newSlot().with("name", "staging").withoutOffset()).isEqualTo(CREATES_SLOT);
    }

    /** The WAL sender of a task that was cut off holds the slot until {@code wal_sender_timeout}. */
    @Test
    void anActiveSlotStopsOnlyTheConnectorThatReadIt() throws Exception {
        installAndDeliver();

        try (Connection reader = database.replicate("outbox_cdc")) {
            TestDatabase.outboxStream(reader).start();

            assertRefused(newSlot(), "outbox");
            assertThat(newSlot().with("name", "second").withoutOffset()).isEqualTo(CREATES_SLOT);
        }
    }

    @Test
    void aShardsOwnSlotIsNamed() throws Exception {
        assumeTrue(version.isAtLeast(15), "Shards need PostgreSQL 15");
        database.apply(ShardedDatabase.scripts(2));
        database.run(
                Events.INSERT,
                "SELECT pg_replication_slot_advance(slot_name, pg_current_wal_lsn()) FROM outbox_slot",
                RECEIPT.replace("'outbox'", "r.slot_name"));
        TaskStart shard =
                TaskStart.on(database).with("name", "outbox_2_of_2").with("publication.name", "outbox_2_of_2");

        assertRefused(shard.with("slot.name", "other"), "outbox_2_of_2");
    }

    @Test
    @Tag("ci")
    void anIdleSlotDoesNotStopTheConnectorOfAnotherTable() throws Exception {
        installAndDeliver();
        database.run(
                "CREATE TABLE events (LIKE outbox)",
                "CREATE PUBLICATION events FOR ALL TABLES",
                "SELECT pg_create_logical_replication_slot('idle', 'pgoutput')");

        assertThat(newSlot()
                        .with("name", "events")
                        .with("publication.name", "events")
                        .with("table.include.list", "public.events")
                        .withoutOffset())
                .isEqualTo(CREATES_SLOT);
    }

    @Test
    void anotherTeamsIdleSlotAndOneThatWasRetiredForTheRelayDoNotCount() throws Exception {
        installAndDeliver();
        database.run(
                "SELECT pg_create_logical_replication_slot('idle', 'pgoutput')",
                "SELECT pg_drop_replication_slot('outbox')",
                "DELETE FROM outbox_slot");

        assertThat(newSlot().withoutOffset()).isEqualTo(CREATES_SLOT);
    }

    @Test
    void aCopyOfTheDatabaseOnTheSameServerChoosesAnotherName() throws Exception {
        installAndDeliver();
        database.run("SELECT pg_drop_replication_slot('outbox')");
        databases.create(version).run("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");

        assertThat(newSlot().withoutOffset()).isEqualTo(CREATES_SLOT);

        database.run("DELETE FROM outbox_slot");
        assertThatThrownBy(TaskStart.on(database)::withoutOffset)
                .hasMessageContainingAll("slot.name", "database.dbname");
        assertThat(newSlot().withoutOffset()).isEqualTo(CREATES_SLOT);
    }

    /** The copy of a slot is never active, whether or not the original has a reader. */
    @Test
    void aStandbysCopyOfTheSlotCountsOnlyAfterTheFailover(@TempDir Path folder) throws Exception {
        assumeTrue(version.isAtLeast(17), "Slots are synchronized from PostgreSQL 17");
        try (TestServer primary = TestServer.start(version, folder.resolve("primary"))) {
            primary.run("SELECT pg_create_physical_replication_slot('standby', true)");
            try (Connection connection = primary.connect()) {
                SqlScripts.inFolder(TestDatabase.SCRIPTS).applyTo(connection);
            }
            primary.run(RECEIPT);
            BaseBackup.take(primary, folder.resolve("standby"));
            BaseBackup.makeStandby(folder.resolve("standby"), """
                    primary_conninfo = 'host=localhost port=%d user=postgres dbname=postgres'
                    primary_slot_name = 'standby'
                    hot_standby_feedback = on
                    sync_replication_slots = on
                    """.formatted(primary.port()));
            try (TestServer standby = TestServer.start(version, folder.resolve("standby"))) {
                await().atMost(SOON).until(() -> {
                    primary.run(
                            "SELECT pg_logical_emit_message(true, 'x', 'x'), pg_log_standby_snapshot()",
                            "SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");
                    return standby.one("SELECT count(*) FROM pg_replication_slots WHERE synced AND NOT temporary")
                            .equals("1");
                });
                TaskStart second = TaskStart.on(standby.port(), "postgres")
                        .with("name", "second")
                        .with("slot.name", "other");

                assertThat(second.withoutOffset()).isEqualTo(CREATES_SLOT);

                standby.run("SELECT pg_promote()");
                assertRefused(second, "outbox");
            }
        }
    }

    private void installAndDeliver() throws SQLException {
        database.apply();
        database.run(Events.INSERT);
        new Upkeep(database).confirmAll();
        database.run(RECEIPT, Events.INSERT);
    }

    /** With a snapshot, so that the outbox's rows are no obstacle. */
    private TaskStart newSlot() {
        return TaskStart.on(database).with("slot.name", "other").with("snapshot.mode", "initial");
    }

    private static void assertRefused(TaskStart task, String installed) {
        assertThatThrownBy(task::withoutOffset)
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("slot.name", "other", "slot " + installed);
    }
}
