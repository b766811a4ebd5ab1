package io.outboxcdc.it.sql;

import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

import static org.assertj.core.api.Assertions.assertThat;

/** A letter can lack a column whose type was dropped. Its row must stay even if nothing lists it in outbox_kept_row. */
class AlteredColumnsIT extends EachPostgresVersion {
    private static final String USE_DOMAIN =
            "ALTER PUBLICATION outbox SET TABLE outbox; CREATE DOMAIN body AS jsonb; ALTER TABLE outbox ALTER payload TYPE body";
    private static final String DROP_DOMAIN = "ALTER TABLE outbox ALTER payload TYPE jsonb; DROP DOMAIN body";
    private static final String CONFIRM =
            "SELECT FROM pg_logical_slot_get_binary_changes('outbox', NULL, NULL, 'proto_version', '1', 'publication_names', 'outbox')";
    private static final String MAINTAIN = "CALL outbox_maintain()";
    private static final String COUNT = "SELECT count(*) FROM outbox";
    private static final String CHECK_KAFKA = "UPDATE outbox_large_row SET checked_for = '{outbox}'";

    @ParameterizedTest
    @CsvSource({"none, false", "none, true", "day, false", "day, true"})
    void earlierRowsStayUntilKafkaWasCheckedAfterTheirDelivery(String partitionBy, boolean disable) throws Exception {
        Upkeep upkeep = Upkeep.of(database, partitionBy);
        database.run(USE_DOMAIN, MAINTAIN);
        String table = partitionBy.equals("none") ? "outbox" : upkeep.pastPartition(30);
        database.run(Upkeep.insertFrom(30), DROP_DOMAIN, "SELECT outbox_drop_partitions()", CHECK_KAFKA);
        database.run("UPDATE outbox SET event_type = 'Backfilled'");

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

    @Test
    void otherMigrationsKeepNothing() throws Exception {
        database.apply();
        database.run(Upkeep.insertFrom(30), "ALTER TABLE outbox ADD tenant text, ALTER headers SET DEFAULT '{}'");
        database.apply();

        expire();

        assertThat(database.one(COUNT)).isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUpgradeKeepsOnlyRowsThatPredateAChange(boolean altered) throws Exception {
        try (FileSystem released = FileSystems.newFileSystem(Path.of("src/test/resources/released-sql.zip"))) {
            database.install(SqlScripts.inFolder(released.getPath("sql")));
            database.run(Upkeep.insertFrom(30));
            database.install(SqlScripts.inFolder(released.getPath("sql")));
        }
        if (altered) {
            database.run(USE_DOMAIN, DROP_DOMAIN);
        }
        database.run(Upkeep.insertFrom(30));
        database.apply();

        expire();

        assertThat(database.one(COUNT))
                .as(database.one("SELECT kept_because FROM outbox_delete_old()"))
                .isEqualTo(altered ? "1" : "0");
    }

    /** No maintenance ran while the type existed, so only the catalog shows the change. */
    @Test
    void aPromotionKeepsOnlyRowsThatPredateAChange(@TempDir Path folder) throws Exception {
        Path data = folder.resolve("data");
        try (TestServer primary = TestServer.start(version, data);
                Connection connection = primary.connect()) {
            SqlScripts.inFolder(TestDatabase.SCRIPTS).applyTo(connection);
            primary.run(USE_DOMAIN, Upkeep.insertFrom(30), DROP_DOMAIN, Upkeep.insertFrom(30), MAINTAIN);
        }
        BaseBackup.makeStandby(data, "");
        try (TestServer standby = TestServer.start(version, data)) {
            standby.run("SELECT pg_promote()");

            standby.run(MAINTAIN, CONFIRM, MAINTAIN, CONFIRM, MAINTAIN);
            assertThat(standby.one(COUNT)).isEqualTo("1");

            standby.run(CHECK_KAFKA, MAINTAIN);
            assertThat(standby.one(COUNT)).isEqualTo("0");
        }
    }

    private void expire() throws SQLException {
        for (int run = 0; run < 3; run++) {
            database.run(CONFIRM, MAINTAIN);
        }
    }
}
