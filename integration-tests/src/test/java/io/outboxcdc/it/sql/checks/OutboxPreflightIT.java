package io.outboxcdc.it.sql.checks;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.stack.sql.Finding;
import io.outboxcdc.stack.sql.OutboxPreflight;
import io.outboxcdc.stack.sql.OutboxSql;
import io.outboxcdc.stack.sql.OutboxTarget;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.replication.PGReplicationStream;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assumptions.assumeThat;

/** Each finding on a database that is really broken in that way, and none on a good one. */
@SuppressWarnings("deprecation")
@Tag("ci")
class OutboxPreflightIT extends EachPostgresVersion {
    private static final OutboxTarget TARGET = OutboxTarget.standard();

    @Test
    @Tag("smoke")
    void aFreshInstallationHasNoFindingsForAnyRole() throws SQLException {
        database.apply();

        for (String role : List.of("postgres", "outbox_cdc", "outbox_monitor")) {
            try (Connection connection = database.connect(role)) {
                assertThat(OutboxPreflight.check(connection, TARGET)).as(role).isEmpty();
            }
        }
    }

    /** On two versions only: it needs a server of its own. */
    @Test
    void aServerThatCannotReplicateGivesAllFindingsAtOnce() throws SQLException {
        assumeThat(version).isIn(PostgresVersion.PG14, PostgresVersion.PG18);
        TestDatabase database = databases.create(
                version, Map.of("wal_level", "replica", "max_wal_senders", "0", "max_replication_slots", "0"));

        assertThat(codes(database, TARGET))
                .containsExactly(
                        Finding.Code.WAL_LEVEL_NOT_LOGICAL,
                        Finding.Code.NO_FREE_WAL_SENDER,
                        Finding.Code.TABLE_MISSING,
                        Finding.Code.PUBLICATION_MISSING,
                        Finding.Code.SLOT_MISSING,
                        Finding.Code.NO_FREE_SLOT,
                        Finding.Code.ROLE_MISSING);
    }

    @Test
    void aTableThatIsUnloggedOrLacksColumnsIsFound() throws SQLException {
        database.apply();
        database.run(
                "DROP TABLE outbox",
                "CREATE UNLOGGED TABLE outbox (id bigint PRIMARY KEY, aggregate_type int, aggregate_id text,"
                        + " payload jsonb, headers bytea, created_at timestamptz)");

        List<Finding> findings = check(database, TARGET);

        assertThat(findings)
                .extracting(Finding::code)
                .containsExactly(
                        Finding.Code.TABLE_NOT_LOGGED,
                        Finding.Code.COLUMN_TYPE,
                        Finding.Code.COLUMN_MISSING,
                        Finding.Code.COLUMN_TYPE,
                        Finding.Code.PUBLICATION_WITHOUT_TABLE);
        assertThat(findings)
                .extracting(Finding::found)
                .asString()
                .contains("column aggregate_type ", "event_type", "column headers ");
    }

    @Test
    void anOutboxIsTheRelaysFromTheCutOn() throws SQLException {
        database.apply();
        try (Connection connection = database.connect()) {
            OutboxSql.inFolder(TestDatabase.SCRIPTS)
                    .with("outbox.polling", "on")
                    .applyTo(connection);
        }
        assertThat(codes(database, TARGET)).isEmpty();

        database.run("ALTER TABLE outbox ALTER COLUMN published_at DROP DEFAULT");

        assertThat(codes(database, TARGET)).containsExactly(Finding.Code.TABLE_OF_RELAY);
    }

    @Test
    void aPublicationWithTheWrongSettingsIsFound() throws SQLException {
        database.apply();
        database.run(
                "ALTER TABLE outbox RENAME TO plain",
                "CREATE TABLE outbox (LIKE plain) PARTITION BY RANGE (created_at)",
                "ALTER PUBLICATION outbox SET TABLE outbox");
        database.run("ALTER PUBLICATION outbox SET (publish = 'update, truncate', publish_via_partition_root = false)");

        assertThat(codes(database, TARGET))
                .containsExactly(
                        Finding.Code.PUBLICATION_WITHOUT_INSERTS,
                        Finding.Code.PUBLICATION_BEYOND_INSERTS,
                        Finding.Code.PUBLICATION_NOT_VIA_ROOT);
    }

    @Test
    void aPublicationThatCoversTheOutboxInAnotherWayIsEnough() throws SQLException {
        database.apply();
        String settings = " WITH (publish = 'insert', publish_via_partition_root = true)";
        database.run("CREATE PUBLICATION everything FOR ALL TABLES" + settings);
        if (version.isAtLeast(15)) {
            database.run("CREATE PUBLICATION of_schema FOR TABLES IN SCHEMA public" + settings);
            assertThat(check(database, TARGET.withPublication("of_schema"))).isEmpty();
        }

        assertThat(check(database, TARGET.withPublication("everything"))).isEmpty();
    }

    @Test
    void aColumnListThatLacksANeededColumnIsFound() throws SQLException {
        assumeThat(version.isAtLeast(15)).as("column lists").isTrue();
        database.apply();
        database.run("ALTER PUBLICATION outbox SET TABLE outbox (id, aggregate_type, aggregate_id, payload)");

        assertThat(check(database, TARGET)).singleElement().satisfies(finding -> {
            assertThat(finding.code()).isEqualTo(Finding.Code.PUBLICATION_WITHOUT_COLUMN);
            assertThat(finding.found()).contains("event_type, headers");
        });
    }

    @Test
    void aSlotThatCannotServeIsFound() throws SQLException {
        TestDatabase other = databases.create(version);
        database.apply();
        other.run(
                "SELECT pg_create_logical_replication_slot('elsewhere', 'test_decoding')",
                "SELECT pg_create_physical_replication_slot('physical')");

        assertThat(codes(database, TARGET.withSlot("elsewhere")))
                .containsExactly(Finding.Code.SLOT_PLUGIN, Finding.Code.SLOT_DATABASE);
        assertThat(codes(database, TARGET.withSlot("physical"))).containsExactly(Finding.Code.SLOT_PLUGIN);
        assertThat(codes(database, TARGET.withSlot("nowhere"))).containsExactly(Finding.Code.SLOT_MISSING);
    }

    @Test
    void aSlotInUseIsFoundWithItsHolderUnlessTheConnectorRuns() throws SQLException {
        database.apply();

        try (Connection replication = database.replicate("outbox_cdc");
                PGReplicationStream stream =
                        TestDatabase.outboxStream(replication).start()) {
            assertThat(stream.isClosed()).isFalse();
            assertThat(check(database, TARGET)).singleElement().satisfies(finding -> {
                assertThat(finding.code()).isEqualTo(Finding.Code.SLOT_ACTIVE);
                assertThat(finding.found())
                        .matches("slot outbox is in use by pid \\d+, role outbox_cdc, application .*");
            });
            assertThat(check(database, TARGET.whileRunning())).isEmpty();
        }
    }

    @Test
    @Tag("smoke")
    void aLostSlotIsFoundAndRefusedByTheScripts() throws SQLException {
        database.apply();
        database.loseSlot();

        assertThat(codes(database, TARGET)).containsExactly(Finding.Code.SLOT_LOST);
        assertThat(catchThrowable(database::apply)).hasMessageContaining("it is lost: the server has removed WAL");
    }

    @Test
    void aRoleThatCannotReplicateIsFound() throws SQLException {
        database.apply();
        database.run("ALTER ROLE outbox_cdc NOREPLICATION NOLOGIN");

        assertThat(codes(database, TARGET))
                .containsExactly(Finding.Code.ROLE_WITHOUT_LOGIN, Finding.Code.ROLE_WITHOUT_REPLICATION);
        assertThat(codes(database, TARGET.withRole("postgres"))).isEmpty();

        database.run("CREATE ROLE rds_replication", "GRANT rds_replication TO outbox_cdc");
        assertThat(codes(database, TARGET)).containsExactly(Finding.Code.ROLE_WITHOUT_LOGIN);
    }

    private static List<Finding> check(TestDatabase database, OutboxTarget target) throws SQLException {
        try (Connection connection = database.connect()) {
            return OutboxPreflight.check(connection, target);
        }
    }

    private static List<Finding.Code> codes(TestDatabase database, OutboxTarget target) throws SQLException {
        return check(database, target).stream().map(Finding::code).toList();
    }
}
