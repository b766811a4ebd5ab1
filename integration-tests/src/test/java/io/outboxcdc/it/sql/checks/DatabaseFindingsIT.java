package io.outboxcdc.it.sql.checks;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.replication.PGReplicationStream;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assumptions.assumeThat;

/** Each finding on a database that is really broken in that way, and none on a good one. */
@Tag("ci")
class DatabaseFindingsIT extends EachPostgresVersion {
    private static final Map<String, String> SHIPPED = Map.of();
    private static final Set<String> SERVER_ADVICE =
            Set.of("max_slot_wal_keep_size", "max_replication_slots", "max_wal_senders");

    @Test
    @Tag("smoke")
    void aFreshInstallationHasNoFindingsForAnyRole() throws SQLException {
        database.apply();

        for (String role : List.of("postgres", "outbox_cdc", "outbox_monitor")) {
            try (Connection connection = database.connect(role)) {
                assertThat(check(connection, SHIPPED, Facts.none("outbox")))
                        .as(role)
                        .isEmpty();
            }
        }
    }

    /** The new slot inherits the other one's {@code catalog_xmin}, which precedes the publication. */
    @Test
    void rowsThatAwaitTheirFirstRecoveryDoNotMakeThePublicationLookNew() throws SQLException {
        database.run("SELECT pg_create_logical_replication_slot('older', 'pgoutput')");
        database.apply(SqlScripts.bundled().withoutSlot());
        database.run("INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('order', '1', '{}')");

        database.apply(SqlScripts.bundled().with("outbox.replication", "on").with("outbox.existing_rows", "publish"));

        assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("t");
        assertThat(codes(database, SHIPPED)).doesNotContain("PUBLICATION_AFTER_SLOT");
    }

    /** On two versions only: it needs a server of its own. */
    @Test
    void aServerThatCannotReplicateGivesAllFindingsAtOnce() throws SQLException {
        assumeThat(version).isIn(PostgresVersion.PG14, PostgresVersion.PG18);
        TestDatabase database = databases.create(
                version, Map.of("wal_level", "replica", "max_wal_senders", "0", "max_replication_slots", "0"));

        assertThat(codes(database, SHIPPED))
                .containsExactly(
                        "WAL_LEVEL_NOT_LOGICAL",
                        "NO_FREE_WAL_SENDER",
                        "TABLE_MISSING",
                        "PUBLICATION_MISSING",
                        "SLOT_MISSING",
                        "NO_FREE_SLOT",
                        "ROLE_MISSING");
    }

    @Test
    void aTableThatIsUnloggedOrLacksColumnsIsFound() throws SQLException {
        database.apply();
        database.run(
                "DROP TABLE outbox",
                "CREATE UNLOGGED TABLE outbox (id bigint PRIMARY KEY, aggregate_type int, aggregate_id text,"
                        + " payload jsonb, headers bytea, created_at timestamptz)");

        List<Problem> findings = check(database, SHIPPED);

        assertThat(findings)
                .extracting(Problem::code)
                .containsExactly(
                        "TABLE_NOT_LOGGED",
                        "COLUMN_TYPE",
                        "COLUMN_MISSING",
                        "COLUMN_TYPE",
                        "PUBLICATION_WITHOUT_TABLE");
        assertThat(findings)
                .extracting(Problem::cause)
                .asString()
                .contains("column aggregate_type ", "event_type", "column headers ");
    }

    @Test
    void anOutboxIsTheRelaysFromTheCutOn() throws SQLException {
        database.apply();
        try (Connection connection = database.connect()) {
            SqlScripts.inFolder(TestDatabase.SCRIPTS)
                    .with("outbox.polling", "on")
                    .applyTo(connection);
        }
        assertThat(codes(database, SHIPPED)).isEmpty();

        database.run("ALTER TABLE outbox ALTER COLUMN published_at DROP DEFAULT");

        assertThat(codes(database, SHIPPED)).containsExactly("TABLE_OF_RELAY");
    }

    @Test
    void aPublicationWithTheWrongSettingsIsFound() throws SQLException {
        database.apply();
        database.run(
                "ALTER TABLE outbox RENAME TO plain",
                "CREATE TABLE outbox (LIKE plain) PARTITION BY RANGE (created_at)",
                "ALTER PUBLICATION outbox SET TABLE outbox");
        database.run("ALTER PUBLICATION outbox SET (publish = 'update, truncate', publish_via_partition_root = false)");

        assertThat(codes(database, SHIPPED))
                .containsExactly(
                        "PUBLICATION_WITHOUT_INSERTS",
                        "PUBLICATION_BEYOND_INSERTS",
                        "PUBLICATION_AFTER_SLOT",
                        "PUBLICATION_NOT_VIA_ROOT",
                        "TABLE_WITHOUT_REPLICA_IDENTITY");
    }

    @Test
    void aPublicationThatCoversTheOutboxInAnotherWayIsReportedOnlyForItsAge() throws SQLException {
        database.apply();
        String settings = " WITH (publish = 'insert', publish_via_partition_root = true)";
        database.run("CREATE PUBLICATION everything FOR ALL TABLES" + settings);
        if (version.isAtLeast(15)) {
            database.run("CREATE PUBLICATION of_schema FOR TABLES IN SCHEMA public" + settings);
            assertThat(codes(database, Map.of("publication.name", "of_schema")))
                    .containsExactly("PUBLICATION_AFTER_SLOT");
        }

        assertThat(codes(database, Map.of("publication.name", "everything"))).containsExactly("PUBLICATION_AFTER_SLOT");
    }

    @Test
    void aColumnListThatLacksANeededColumnIsFound() throws SQLException {
        assumeThat(version.isAtLeast(15)).as("column lists").isTrue();
        database.apply();
        database.run("ALTER PUBLICATION outbox SET TABLE outbox (id, aggregate_type, aggregate_id, payload)");

        assertThat(check(database, SHIPPED)).singleElement().satisfies(finding -> {
            assertThat(finding.code()).isEqualTo("PUBLICATION_WITHOUT_COLUMN");
            assertThat(finding.cause()).contains("event_type, headers");
        });
    }

    @Test
    void aSlotThatCannotServeIsFound() throws SQLException {
        TestDatabase other = databases.create(version);
        database.apply();
        other.run(
                "SELECT pg_create_logical_replication_slot('elsewhere', 'test_decoding')",
                "SELECT pg_create_physical_replication_slot('physical')");

        assertThat(codes(database, Map.of("slot.name", "elsewhere"))).containsExactly("SLOT_PLUGIN", "SLOT_DATABASE");
        assertThat(codes(database, Map.of("slot.name", "physical"))).containsExactly("SLOT_PLUGIN");
        assertThat(codes(database, Map.of("slot.name", "nowhere"))).containsExactly("SLOT_MISSING");
    }

    @Test
    void aSlotInUseIsFoundWithItsHolderUnlessTheConnectorRuns() throws SQLException {
        database.apply();

        try (Connection replication = database.replicate("outbox_cdc");
                PGReplicationStream stream =
                        TestDatabase.outboxStream(replication).start()) {
            assertThat(stream.isClosed()).isFalse();
            assertThat(check(database, SHIPPED)).singleElement().satisfies(finding -> {
                assertThat(finding.code()).isEqualTo("SLOT_ACTIVE");
                assertThat(finding.cause())
                        .matches("slot outbox is in use by pid \\d+, role outbox_cdc, application .*");
            });
            ConnectorFacts running =
                    ConnectorFacts.assumed("outbox", shipped(SHIPPED).settings().raw());
            Facts deployed = new Facts("outbox", List.of(running), Optional.empty(), Optional.empty());
            try (Connection connection = database.connect()) {
                assertThat(check(connection, SHIPPED, deployed)).isEmpty();
            }
        }
    }

    @Test
    @Tag("smoke")
    void aLostSlotIsFoundAndRefusedByTheScripts() throws SQLException {
        database.apply();
        database.loseSlot();

        assertThat(codes(database, SHIPPED)).containsExactly("SLOT_LOST");
        assertThat(catchThrowable(database::apply)).hasMessageContaining("it is lost: the server has removed WAL");
    }

    @Test
    void aRoleThatCannotReplicateIsFound() throws SQLException {
        database.apply();
        database.run("ALTER ROLE outbox_cdc NOREPLICATION NOLOGIN");

        assertThat(codes(database, SHIPPED)).containsExactly("ROLE_WITHOUT_LOGIN", "ROLE_WITHOUT_REPLICATION");
        assertThat(codes(database, Map.of("database.user", "postgres"))).isEmpty();

        database.run("CREATE ROLE rds_replication", "GRANT rds_replication TO outbox_cdc");
        assertThat(codes(database, SHIPPED)).containsExactly("ROLE_WITHOUT_LOGIN");
    }

    /** The findings about the database, for the shipped connector with the given changes. */
    private static List<Problem> check(Connection connection, Map<String, String> changes, Facts facts)
            throws SQLException {
        Pipeline pipeline = shipped(changes);
        Catalog catalog = new CatalogReader(connection).read(pipeline, new TableName("public", "outbox"));
        List<Problem> ofTheFile = Checks.run(pipeline, facts);
        return Checks.run(pipeline, facts.with(catalog)).stream()
                .filter(finding -> !ofTheFile.contains(finding) && !SERVER_ADVICE.contains(finding.code()))
                .toList();
    }

    private static List<Problem> check(TestDatabase database, Map<String, String> changes) throws SQLException {
        try (Connection connection = database.connect()) {
            return check(connection, changes, Facts.none("outbox"));
        }
    }

    private static List<String> codes(TestDatabase database, Map<String, String> changes) throws SQLException {
        return check(database, changes).stream().map(Problem::code).toList();
    }

    private static Pipeline shipped(Map<String, String> changes) {
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
        settings.put("database.user", "outbox_cdc");
        settings.putAll(changes);
        return Pipeline.of(settings);
    }
}
