package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

import static org.assertj.core.api.Assertions.assertThat;

/** A letter can lack a column whose type was dropped. Its row must stay even if nothing lists it in outbox_kept_row. */
@Tag("full")
class AlteredColumnsIT extends EachPostgresVersion {
    private static final String PUBLISH_ALL_COLUMNS = "ALTER PUBLICATION outbox SET TABLE outbox;";

    /** Stands in for the comparison with Kafka that a changed publication needs. */
    private static final String COMPARE = "UPDATE outbox_slot SET compared_xid = pg_current_xact_id()::text::bigint";

    private static final String USE_DOMAIN =
            PUBLISH_ALL_COLUMNS + "CREATE DOMAIN body AS jsonb; ALTER TABLE outbox ALTER payload TYPE body";
    private static final String DROP_DOMAIN = "ALTER TABLE outbox ALTER payload TYPE jsonb; DROP DOMAIN body";
    private static final String BACKFILL = "UPDATE outbox SET event_type = 'Backfilled'";
    private static final String CONFIRM =
            "SELECT FROM pg_logical_slot_get_binary_changes('outbox', NULL, NULL, 'proto_version', '1', 'publication_names', 'outbox')";
    private static final String MAINTAIN = "CALL outbox_maintain()";
    private static final String COUNT = "SELECT count(*) FROM outbox";
    private static final String CHECK_KAFKA = "UPDATE outbox_large_row SET checked_for = '{outbox}'";

    @ParameterizedTest
    @CsvSource({"none, false", "none, true", "day, false", "day, true"})
    @Tag("smoke")
    void earlierRowsStayUntilKafkaWasCheckedAfterTheirDelivery(String partitionBy, boolean disable) throws Exception {
        Upkeep upkeep = Upkeep.of(database, partitionBy);
        database.run(USE_DOMAIN, COMPARE, MAINTAIN);
        String table = partitionBy.equals("none") ? "outbox" : upkeep.pastPartition(30);
        database.run(Upkeep.insertFrom(30), DROP_DOMAIN, "SELECT outbox_drop_partitions()", CHECK_KAFKA);
        database.run(BACKFILL);

        expire();
        database.run("UPDATE outbox_large_row SET checked_for = '{another_pipeline}'");
        expire();
        assertThat(database.query("SELECT id FROM " + table)).hasSize(1);
        assertThat(upkeep.round().toString()).contains("outbox_large_row");

        database.run(disable ? "UPDATE outbox_upkeep SET large_row_bytes = NULL" : CHECK_KAFKA);
        expire();
        assertThat(database.one(COUNT)).isEqualTo("0");
        assertThat(upkeep.exists("outbox_past_30")).isFalse();
    }

    /** Other writers take transaction ids after age() has fixed its origin, and before maintenance gets its own. */
    @Test
    void exactlyTheEarlierRowsCountAsAlteredBesideConcurrentWriters() throws Exception {
        database.apply();
        database.run(Upkeep.insertFrom(30), Upkeep.insertFrom(20));
        database.run("""
                UPDATE outbox_retention_mark SET altered_lsn = pg_current_wal_lsn(), altered_at = NULL,
                    altered_xid = (SELECT xmin::text::bigint FROM outbox ORDER BY created_at LIMIT 1)""");

        try (Connection maintenance = database.connect()) {
            maintenance.setAutoCommit(false);
            Sql.texts(maintenance, "SELECT age(xmin) FROM outbox");
            database.run(Upkeep.insertFrom(10), Upkeep.insertFrom(10), Upkeep.insertFrom(10));
            String altered = Sql.text(maintenance, "SELECT outbox_altered_rows()");

            assertThat(Sql.texts(maintenance, "SELECT " + altered + " FROM outbox AS event ORDER BY created_at"))
                    .containsExactly("t", "f", "f", "f", "f");
        }
    }

    @Test
    void otherMigrationsKeepNothing() throws Exception {
        database.apply();
        database.run(Upkeep.WITHOUT_AUDIT);
        database.run(Upkeep.insertFrom(30), "ALTER TABLE outbox ADD tenant text, ALTER headers SET DEFAULT '{}'");
        database.apply();

        expire();

        assertThat(database.one(COUNT)).isEqualTo("0");
    }

    /** Nothing in the database shows the change afterwards: backfills and grants overwrite the transaction ids. */
    @ParameterizedTest
    @CsvSource({"none, payload, jsonb", "none, aggregate_id, text", "day, payload, jsonb"})
    void anUpgradeKeepsEarlierRowsButNotLaterOnes(String partitionBy, String column, String type) throws Exception {
        try (FileSystem released = FileSystems.newFileSystem(Path.of("src/test/resources/released-sql.zip"))) {
            SqlScripts scripts = SqlScripts.inFolder(released.getPath("sql")).with("outbox.partition_by", partitionBy);
            database.install(scripts);
            database.run(USE_DOMAIN.replace("payload", column).replace("jsonb", type));
            write(partitionBy, 30);
            database.run(DROP_DOMAIN.replace("payload", column).replace("jsonb", type), BACKFILL);
            database.install(scripts);
        }
        // Detaches the partition. The slot has not confirmed it yet.
        database.run(MAINTAIN);
        Upkeep upkeep = Upkeep.of(database, partitionBy);
        String table = partitionBy.equals("none") ? "outbox" : "outbox_past_30";
        database.run(BACKFILL);
        write(partitionBy, 20);

        expire();
        assertThat(database.query("SELECT event_type FROM " + table)).containsExactly("Backfilled");
        assertThat(upkeep.exists("outbox_past_20")).isFalse();

        database.run(CHECK_KAFKA, MAINTAIN);
        assertThat(database.one(COUNT)).isEqualTo("0");
        assertThat(upkeep.exists("outbox_past_30")).isFalse();
    }

    /** No maintenance runs while the type exists. After delivery, the standby has whatever the connector recorded. */
    @ParameterizedTest
    @CsvSource({"unseen, 1", "seen, 1", "delivered, 0"})
    void aPromotionKeepsRowsUnlessTheLastChangeWasDelivered(String change, String kept, @TempDir Path folder)
            throws Exception {
        Path data = folder.resolve("data");
        try (TestServer primary = TestServer.start(version, data);
                Connection connection = primary.connect()) {
            SqlScripts.inFolder(TestDatabase.SCRIPTS).applyTo(connection);
            primary.run(
                    PUBLISH_ALL_COLUMNS,
                    COMPARE,
                    "UPDATE outbox_upkeep SET retention = '60 days', require_audit = false",
                    MAINTAIN,
                    CONFIRM,
                    MAINTAIN);
            primary.run(USE_DOMAIN, COMPARE, Upkeep.insertFrom(30), DROP_DOMAIN, BACKFILL);
            if (!change.equals("unseen")) {
                primary.run(MAINTAIN, MAINTAIN);
            }
            if (change.equals("delivered")) {
                primary.run(CONFIRM, MAINTAIN);
            }
        }
        BaseBackup.makeStandby(data, "");
        try (TestServer standby = TestServer.start(version, data)) {
            standby.run("SELECT pg_promote()", "UPDATE outbox_upkeep SET retention = '7 days'");

            standby.run(CONFIRM, MAINTAIN, Upkeep.insertFrom(20), CONFIRM, MAINTAIN, CONFIRM, MAINTAIN);
            assertThat(standby.one(COUNT))
                    .as(standby.one("SELECT kept_because FROM outbox_delete_old()"))
                    .isEqualTo(kept);

            standby.run(CHECK_KAFKA, MAINTAIN);
            assertThat(standby.one(COUNT)).isEqualTo("0");
        }
    }

    private void write(String partitionBy, int daysAgo) throws SQLException {
        if (!partitionBy.equals("none")) {
            new Upkeep(database).pastPartition(daysAgo);
        }
        database.run(Upkeep.insertFrom(daysAgo));
    }

    private void expire() throws SQLException {
        for (int run = 0; run < 3; run++) {
            database.run(CONFIRM, MAINTAIN);
        }
    }
}
