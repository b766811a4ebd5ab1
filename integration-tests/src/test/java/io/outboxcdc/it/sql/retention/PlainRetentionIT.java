package io.outboxcdc.it.sql.retention;

import io.outboxcdc.client.upkeep.UpkeepStep;
import io.outboxcdc.it.sql.fixture.ConstantWriters;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.PublicationGuard;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

/** Old rows of a plain outbox go in batches, and none before every slot has confirmed past it. */
@Tag("ci")
class PlainRetentionIT extends EachPostgresVersion {
    private static final String OLD = Upkeep.insertFrom(30);

    private static final String MANY_OLD =
            OLD.replace("VALUES (", "SELECT ").replaceFirst("\\)$", "") + " FROM generate_series(1, 1050)";

    @SuppressWarnings("NullAway.Init") // before each test
    private Upkeep upkeep;

    @BeforeEach
    void createOutbox() throws SQLException {
        upkeep = Upkeep.of(database, "none");
    }

    @Test
    @Tag("smoke")
    void expiredRowsAreDeletedOnceTheSlotHasConfirmedThem() throws Exception {
        database.run(OLD, OLD, Upkeep.insertFrom(6), Events.INSERT);

        upkeep.round();
        List<UpkeepStep> before = upkeep.round();
        assertThat(before)
                .singleElement()
                .asString()
                .startsWith("kept outbox: no rows deleted: slot outbox has confirmed");
        assertThat(rows()).isEqualTo(4);

        assertThat(upkeep.confirmAll()).isEqualTo(4);
        List<UpkeepStep> after = upkeep.round();

        assertThat(after).singleElement().hasToString("deleted outbox: 2 rows");
        assertThat(rows()).isEqualTo(2);
        assertThat(upkeep.confirmAll()).as("deletes are not published").isZero();
    }

    @Test
    void anInactiveSlotCountsOnlyAsFarAsItsConnectorRecordedDelivery() throws Exception {
        String record =
                "UPDATE outbox_slot SET delivered_lsn = pg_current_wal_insert_lsn(), delivered_at = clock_timestamp()";
        database.runAs("outbox_cdc", record);
        database.run(OLD);
        upkeep.round();
        // Consumed by SQL, which the slot's statistics cannot tell from delivery.
        upkeep.confirmAll();

        upkeep.round();
        assertThat(rows()).isOne();

        database.runAs("outbox_cdc", record);
        upkeep.round();
        assertThat(rows()).isZero();
    }

    @Test
    void batchesHaveTheConfiguredSize() throws Exception {
        database.run(MANY_OLD, "UPDATE outbox_upkeep SET batch_rows = 100");
        upkeep.round();
        upkeep.confirmAll();

        assertThat(database.one("SELECT deleted FROM outbox_cdc.outbox_delete_old()"))
                .isEqualTo("100");
        assertThat(rows()).isEqualTo(950);
        assertThat(upkeep.round()).singleElement().hasToString("deleted outbox: 950 rows");
    }

    /** Statistics from the previous test would make maintenance treat the slot as replaced. */
    @Test
    void anEmptiedDatabaseHandsNoCountOnToItsNextSlot() throws Exception {
        database.run(Events.INSERT);
        upkeep.confirmAll();
        upkeep.awaitCounted();

        database.empty();
        database.run("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");

        assertThat(upkeep.counted()).isEqualTo("0");
    }

    @Test
    void theProcedureDoesTheSame() throws Exception {
        database.run(MANY_OLD, "UPDATE outbox_upkeep SET batch_rows = 100");
        upkeep.call();
        assertThat(rows()).isEqualTo(1050);
        upkeep.confirmAll();

        upkeep.call();

        assertThat(rows()).isZero();
    }

    /** A row's age says nothing about when it was committed. */
    @Test
    void anOldRowThatWasCommittedAfterWhatTheSlotHasConfirmedStays() throws Exception {
        try (Connection writer = database.connect();
                Statement insert = writer.createStatement()) {
            writer.setAutoCommit(false);
            insert.execute(OLD);
            upkeep.round();
            String mark = database.one("SELECT pending_lsn FROM outbox_retention_mark");
            database.run(Events.INSERT);
            writer.commit();
            database.run(OLD);
            assertThat(upkeep.confirmUpTo(mark)).isZero();
        }

        upkeep.round();
        upkeep.round();
        assertThat(rows()).isEqualTo(3);

        assertThat(upkeep.confirmAll()).isEqualTo(3);
        upkeep.round();
        assertThat(rows()).isEqualTo(1);
    }

    @Test
    @Tag("smoke")
    void aSlotThatIsMissingOrLostKeepsAllRows() throws Exception {
        database.run(OLD);
        upkeep.round();
        upkeep.confirmAll();
        database.loseSlot();
        assertThat(upkeep.round()).singleElement().hasToString("kept outbox: no rows deleted: slot outbox is lost");

        database.run("SELECT pg_drop_replication_slot('outbox')");
        assertThat(upkeep.round())
                .singleElement()
                .hasToString("kept outbox: no rows deleted: slot outbox does not exist");
        upkeep.call();

        assertThat(rows()).isEqualTo(1);
    }

    /** A script that resets a connector skips events, whose last copy is then in the outbox. */
    @Test
    void aSlotThatWasReplacedBetweenTwoRoundsKeepsAllRows() throws Exception {
        database.run(Events.INSERT);
        upkeep.confirmAll();
        upkeep.awaitCounted();
        upkeep.round();
        database.run(
                OLD,
                "SELECT pg_drop_replication_slot('outbox')",
                "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");

        // Up to PostgreSQL 14 the server tells its counts half a second late.
        await().atMost(Duration.ofMinutes(1))
                .until(() -> upkeep.round().toString().contains("no rows deleted: slot outbox has a replay pending"));
        upkeep.call();

        assertThat(rows()).isEqualTo(2);
    }

    /** An operator may advance a slot by SQL to save the disk, without delivering its events. */
    @Test
    void aSlotThatIsMovedByHandKeepsAllRows() throws Exception {
        assumeThat(version.isAtLeast(15)).as("14 tells its counts late").isTrue();
        database.run(OLD);
        upkeep.round();
        database.run("SELECT pg_replication_slot_advance('outbox', pg_current_wal_insert_lsn())");

        assertThat(upkeep.round())
                .singleElement()
                .hasToString("kept outbox: no rows deleted: slot outbox has a replay pending");
        upkeep.call();

        assertThat(rows()).isEqualTo(1);
    }

    /** Its transaction id is higher than that of the maintenance, and must not be mistaken for a very old one. */
    @Test
    void anOldRowThatIsCommittedWhileMaintenanceRunsStays() throws Exception {
        upkeep.round();
        upkeep.confirmAll();
        try (Connection owner = database.connect();
                Statement statement = owner.createStatement()) {
            owner.setAutoCommit(false);
            statement.execute("SELECT pg_current_xact_id()");
            database.run(OLD);
            statement.execute("SELECT outbox_cdc.outbox_delete_old()");
            owner.commit();
        }

        assertThat(database.one("SELECT outbox_cdc.outbox_slots_behind(NULL)"))
                .as("nothing else keeps it")
                .isEqualTo("null");
        assertThat(rows()).isEqualTo(1);
    }

    /** The slot confirms later WAL without having delivered these rows. */
    @Test
    void rowsWrittenWithoutAPublicationAreKept() throws Exception {
        upkeep.round();
        database.run(PublicationGuard.dropAnyway("outbox"), OLD);
        database.apply();

        assertThat(upkeep.round())
                .singleElement()
                .asString()
                .startsWith("kept outbox: no rows deleted: slot outbox has a changed publication");
        assertThat(rows()).isOne();
    }

    @Test
    void aBrieflyUnpublishedOutboxIsDistinguishedFromAColumnChange() throws Exception {
        upkeep.round();
        database.apply(SqlScripts.inFolder(TestDatabase.SCRIPTS).with("outbox.publish_created_at", "on"));
        upkeep.round();
        assertThat(database.one("SELECT outbox_slots_behind(NULL)")).isEqualTo("null");

        database.run(
                PublicationGuard.anyway("ALTER PUBLICATION outbox DROP TABLE outbox"),
                OLD,
                "ALTER PUBLICATION outbox ADD TABLE outbox");
        database.apply();
        upkeep.round();

        assertThat(database.one("SELECT outbox_slots_behind(NULL)")).contains("changed publication");
    }

    /** A crash resets the counts by which upkeep knows a slot. */
    @Test
    void aPublicationThatWasRecreatedIsKnownWithoutTheServersCounts() throws Exception {
        upkeep.round();
        database.run(PublicationGuard.dropAnyway("outbox"), OLD, "SELECT pg_stat_reset_shared('wal')");
        database.apply();
        upkeep.round();

        assertThat(database.one("SELECT outbox_slots_behind(NULL)")).contains("changed publication");
    }

    @Test
    void lockedRowsAreSkipped() throws Exception {
        database.run(OLD, OLD);
        upkeep.round();
        upkeep.confirmAll();
        try (Connection holder = database.connect();
                Statement lock = holder.createStatement();
                ConstantWriters writers = ConstantWriters.start(database, 2, "2s")) {
            holder.setAutoCommit(false);
            lock.execute("SELECT id FROM outbox ORDER BY created_at LIMIT 1 FOR UPDATE");

            assertThat(upkeep.round()).first().hasToString("deleted outbox: 1 row");
            writers.awaitProgress();

            assertThat(writers.failures()).isEmpty();
        }
    }

    @Test
    void retentionResetsItsMarkAfterARestoreFromAnotherServer() throws Exception {
        database.run(
                OLD,
                "UPDATE outbox_retention_mark SET confirmed_before = 9000000000000, pending_before = 9000000000000,"
                        + " pending_lsn = 'FFFFFFFF/0'");

        upkeep.round();
        assertThat(rows()).isEqualTo(1);

        upkeep.confirmAll();
        upkeep.round();
        assertThat(rows()).isZero();
    }

    @Test
    void oldRowsAreFoundByAnIndex() throws SQLException {
        database.run(MANY_OLD, "ANALYZE outbox", "SET enable_seqscan = off");

        assertThat(String.join(
                        "\n",
                        database.query("EXPLAIN SELECT ctid FROM outbox WHERE created_at < now()"
                                + " - interval '7 days' ORDER BY created_at LIMIT 100 FOR UPDATE SKIP LOCKED")))
                .contains("outbox_created_at");
    }

    private int rows() throws SQLException {
        return Integer.parseInt(database.one("SELECT count(*) FROM outbox"));
    }
}
