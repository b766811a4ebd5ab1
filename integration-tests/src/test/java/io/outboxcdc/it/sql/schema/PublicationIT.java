package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.PublicationGuard;
import io.outboxcdc.it.sql.fixture.ShardedDatabase;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assumptions.assumeThat;

@Tag("ci")
class PublicationIT extends EachPostgresVersion {
    private static final String SETTINGS = "SELECT format('%s %s %s %s %s %s', puballtables, pubinsert, pubupdate,"
            + " pubdelete, pubtruncate, pubviaroot) FROM pg_publication WHERE pubname = 'outbox'";

    private static final String COLUMNS = "SELECT array_to_string(array(SELECT attname FROM pg_publication_rel r"
            + " JOIN pg_attribute a ON a.attrelid = r.prrelid AND a.attnum = ANY (r.prattrs) ORDER BY attnum), ',')";

    private static final String LEAN = "id,aggregate_type,aggregate_id,event_type,payload,headers";

    private static final String PUBLICATIONS = "SELECT pubname FROM pg_publication";

    private static final String GUARD = "SELECT t::text FROM pg_event_trigger t";

    private static final String REFUSED = "publication outbox publishes public.outbox, and a slot may read it: outbox";

    @Test
    @Tag("smoke")
    void itPublishesInsertsOfTheOutboxThroughTheRoot() throws SQLException {
        database.apply();

        assertThat(database.one(SETTINGS)).isEqualTo("f t f f f t");
        assertThat(database.query("SELECT prrelid::regclass FROM pg_publication_rel"))
                .containsExactly("outbox");
        assertThat(columns()).isEqualTo(version.isAtLeast(15) ? LEAN : "all");
    }

    @Test
    @Tag("smoke")
    void neitherItsOwnerNorASuperuserCanDropIt() throws SQLException {
        applyAndHandToInstaller();

        for (String role : List.of("installer", "postgres")) {
            for (String drop : List.of("DROP PUBLICATION outbox", "DROP OWNED BY installer")) {
                assertThatThrownBy(() -> database.runAs(role, drop))
                        .as("%s as %s", drop, role)
                        .hasMessageContaining(REFUSED)
                        .hasMessageContaining("SET outbox.allow_publication_drop = on");
            }
        }
        assertThatThrownBy(() ->
                        database.runAs("postgres", "SET session_replication_role = replica", "DROP PUBLICATION outbox"))
                .hasMessageContaining(REFUSED);

        database.run(Events.INSERT);
        assertThat(database.insertsInSlot()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"DROP TABLE outbox", "SET TABLE other"})
    void theOutboxCannotBeRemovedFromIt(String change) throws SQLException {
        database.apply();
        database.run("CREATE TABLE other (id int PRIMARY KEY)");
        String alter = "ALTER PUBLICATION outbox " + change;

        assertThatThrownBy(() -> database.run(alter))
                .hasMessageContaining(REFUSED)
                .hasMessageContaining("SET outbox.allow_publication_drop = on");
        database.run(Events.INSERT);
        assertThat(database.insertsInSlot()).isOne();

        database.run(PublicationGuard.anyway(alter));
        assertThat(database.query("SELECT tablename FROM pg_publication_tables"))
                .doesNotContain("outbox");
    }

    @Test
    void changesThatKeepTheOutboxPublishedAreAllowed() throws SQLException {
        database.apply();

        database.run(
                "CREATE TABLE other (id int PRIMARY KEY)",
                "ALTER PUBLICATION outbox SET TABLE outbox, other",
                "ALTER PUBLICATION outbox DROP TABLE other",
                Events.INSERT);

        assertThat(database.insertsInSlot()).isOne();
    }

    @Test
    void theScriptReplacesTheColumnsOfASharedPublicationAndLeavesItGuarded() throws SQLException {
        database.apply();
        database.run(
                "CREATE TABLE other (id int PRIMARY KEY)",
                "ALTER PUBLICATION outbox ADD TABLE other",
                "ALTER TABLE outbox ADD tenant text");
        String script = Objects.requireNonNull(SqlScripts.bundled().texts().get("30_publication.sql"));

        database.run("BEGIN", script);
        String published = columns();
        Throwable refusal = catchThrowable(() -> database.run("DROP PUBLICATION outbox"));
        database.run("ROLLBACK");

        assertThat(published).isEqualTo(version.isAtLeast(15) ? LEAN + ",tenant" : "all");
        assertThat(refusal).hasMessageContaining(REFUSED);
    }

    @Test
    void droppingAColumnAsTheHintAdvisesKeepsTheOutboxPublished() throws SQLException {
        assumeThat(version.isAtLeast(15)).as("column lists").isTrue();
        database.apply();
        database.run(
                "CREATE SCHEMA shop",
                "CREATE DOMAIN shop.tenant AS text",
                "ALTER TABLE outbox ADD COLUMN tenant shop.tenant");
        database.apply();

        for (String drop :
                List.of("ALTER TABLE outbox DROP COLUMN tenant", "DROP DOMAIN shop.tenant", "DROP SCHEMA shop")) {
            assertThatThrownBy(() -> database.run(drop + " CASCADE"))
                    .as(drop)
                    .hasMessageContaining(REFUSED)
                    .hasMessageContaining("outbox.publish_created_at = on");
        }
        database.run(Events.INSERT);
        database.apply(SqlScripts.inFolder(TestDatabase.SCRIPTS).with("outbox.publish_created_at", "on"));
        database.run(Events.INSERT, "ALTER TABLE outbox DROP COLUMN tenant", Events.INSERT);
        database.apply();
        database.run(Events.INSERT, "DROP SCHEMA shop CASCADE");

        assertThat(database.insertsInSlot()).isEqualTo(4);
    }

    @Test
    void aRoleWithoutPrivilegesOnTheOutboxDropsItsOwnPublications() throws SQLException {
        database.apply();
        database.run("CREATE ROLE shop LOGIN", "GRANT CREATE ON DATABASE " + database.name() + " TO shop");

        database.runAs(
                "shop",
                "CREATE SCHEMA shop",
                "CREATE TABLE shop.outbox ()",
                "CREATE PUBLICATION one FOR TABLE shop.outbox",
                "CREATE PUBLICATION two FOR TABLE shop.outbox",
                "DROP PUBLICATION one",
                "DROP OWNED BY shop");

        assertThat(database.query(PUBLICATIONS)).containsExactly("outbox");
    }

    @Test
    void itsOwnerDropsItInTheWayThatTheHintNames() throws SQLException {
        applyAndHandToInstaller();

        database.runAs("installer", PublicationGuard.dropAnyway("outbox"));

        assertThat(database.query(PUBLICATIONS)).isEmpty();
    }

    @Test
    void itCanBeDroppedOnceTheSlotIsMissing() throws SQLException {
        database.apply();

        database.run("SELECT pg_drop_replication_slot('outbox')", "DROP PUBLICATION outbox");

        assertThat(database.query(PUBLICATIONS)).isEmpty();
    }

    @Test
    void reapplyingKeepsTheGuardAndPrintsNoNotice() throws SQLException {
        applyAndHandToInstaller();
        String guard = database.one(GUARD);

        assertThat(noticesOfThePublicationScript("postgres")).isEmpty();
        assertThat(noticesOfThePublicationScript("installer")).isEmpty();

        assertThat(database.one(GUARD)).isEqualTo(guard);
    }

    @Test
    void anInstallerThatCannotCreateTheGuardIsWarnedAndLeavesNothingOfIt() throws SQLException {
        applyAndHandToInstaller();
        database.run("DROP FUNCTION outbox_guard_publication() CASCADE", "DROP PUBLICATION outbox");

        assertThat(noticesOfThePublicationScript("installer"))
                .singleElement()
                .asString()
                .contains("outbox_guard_publication", "role installer cannot create it", "Ask a superuser");
        assertThat(database.query(PUBLICATIONS)).containsExactly("outbox");
        assertThat(database.one("SELECT to_regproc('outbox_guard_publication')"))
                .isEqualTo("null");

        assertThat(noticesOfThePublicationScript("postgres")).isEmpty();
        assertThatThrownBy(() -> database.run("DROP PUBLICATION outbox")).hasMessageContaining(REFUSED);
    }

    /** The function's owner could otherwise make a superuser run any code. */
    @Test
    void anotherRolesFunctionWithTheGuardsNameDoesNotKeepItsOwner() throws SQLException {
        applyAndHandToInstaller();
        database.run("DROP FUNCTION outbox_guard_publication() CASCADE");
        database.runAs(
                "installer",
                "CREATE FUNCTION outbox_guard_publication() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END'");

        database.apply();

        assertThat(database.one("SELECT format('%s %s %s', proowner::regrole, prosecdef, proconfig[1]) FROM pg_proc"
                        + " WHERE proname = 'outbox_guard_publication'"))
                .isEqualTo("postgres f search_path=pg_catalog, pg_temp");
    }

    @Test
    void aGuardThatWasDisabledWorksAfterApplyingAgain() throws SQLException {
        database.apply();
        database.run("ALTER EVENT TRIGGER outbox_guard_publication DISABLE");

        database.apply();

        assertThatThrownBy(() -> database.run("DROP PUBLICATION outbox")).hasMessageContaining(REFUSED);
    }

    @Test
    void createdAtIsPublishedOnRequestAndTakenOutAgain() throws SQLException {
        SqlScripts withCreatedAt = SqlScripts.inFolder(TestDatabase.SCRIPTS).with("outbox.publish_created_at", "on");

        database.apply(withCreatedAt);
        assertThat(columns()).isEqualTo("all");

        database.apply();
        assertThat(columns()).isEqualTo(version.isAtLeast(15) ? LEAN : "all");
    }

    @Test
    void anotherPublicationOfTheTableIsBroughtToTheRightSettings() throws SQLException {
        database.apply();
        database.run(
                "ALTER PUBLICATION outbox SET (publish = 'update, delete', publish_via_partition_root = false)",
                PublicationGuard.anyway("ALTER PUBLICATION outbox DROP TABLE outbox"));

        database.apply();

        assertThat(database.one(SETTINGS)).isEqualTo("f t f f f t");
        assertThat(columns()).isEqualTo(version.isAtLeast(15) ? LEAN : "all");
    }

    @Test
    void aColumnAddedLaterIsPublishedAfterApplyingAgain() throws SQLException {
        assumeThat(version.isAtLeast(15)).as("column lists").isTrue();
        database.apply();
        database.run("ALTER TABLE outbox ADD COLUMN tenant text");

        database.apply();

        assertThat(columns()).isEqualTo(LEAN + ",tenant");
        database.run(Events.INSERT);
        assertThat(database.insertsInSlot()).isEqualTo(1);
    }

    @Test
    void aPublicationOfAllTablesIsLeftAlone() throws SQLException {
        database.run("CREATE PUBLICATION outbox FOR ALL TABLES");

        assertThatThrownBy(database::apply)
                .hasMessageContaining("publication outbox exists and does not publish exactly the outbox")
                .hasMessageContaining("it publishes ALL TABLES");
        assertThat(database.one(SETTINGS)).isEqualTo("t t t t t f");
    }

    @Test
    void aPublicationOfOtherTablesIsLeftAlone() throws SQLException {
        database.run("CREATE TABLE orders ()", "CREATE PUBLICATION outbox FOR TABLE orders");

        assertThatThrownBy(database::apply).hasMessageContaining("it also publishes table public.orders");
    }

    @Test
    void tablesThatWereAddedBesideTheOutboxStayWhileItsColumnsChange() throws SQLException {
        assumeThat(version.isAtLeast(15)).as("column lists").isTrue();
        database.apply();
        database.run(
                "CREATE TABLE purchases (id int PRIMARY KEY, card text)",
                "ALTER PUBLICATION outbox ADD TABLE purchases (id) WHERE (id > 0)",
                "CALL outbox_maintain()",
                Events.INSERT,
                "ALTER TABLE outbox ADD COLUMN tenant text");

        database.apply();
        database.run(Events.INSERT, "INSERT INTO purchases VALUES (0), (1)", "CALL outbox_maintain()");

        assertThat(database.query(
                        "SELECT array_to_string(attnames, ',') FROM pg_publication_tables ORDER BY tablename"))
                .containsExactly(LEAN + ",tenant", "id");
        assertThat(database.insertsInSlot()).isEqualTo(3);
        assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
    }

    @Test
    void theUpdatesAndDeletesOfAddedTablesStayPublished() throws SQLException {
        database.apply();
        database.run(
                "CREATE TABLE purchases (id int PRIMARY KEY)",
                "ALTER PUBLICATION outbox ADD TABLE purchases",
                "ALTER PUBLICATION outbox SET (publish = 'update, delete')",
                "ALTER TABLE outbox REPLICA IDENTITY FULL");

        database.apply();
        database.run(Events.INSERT, "DELETE FROM outbox", "INSERT INTO purchases VALUES (1)");

        assertThat(database.one("SELECT pubupdate AND pubdelete AND NOT pubtruncate FROM pg_publication"))
                .isEqualTo("t");
        assertThat(database.insertsInSlot()).isEqualTo(2);
    }

    @Test
    void aRowFilterAndASchemaAreLeftAlone() throws SQLException {
        assumeThat(version.isAtLeast(15)).as("row filters").isTrue();
        database.apply();

        database.run("ALTER PUBLICATION outbox SET TABLE outbox WHERE (aggregate_type = 'Order')");
        assertThatThrownBy(database::apply).hasMessageContaining("it has the row filter WHERE (aggregate_type = ");

        database.run(PublicationGuard.anyway("ALTER PUBLICATION outbox SET TABLES IN SCHEMA public"));
        assertThatThrownBy(database::apply).hasMessageContaining("it publishes all tables of schema public");
    }

    @Test
    void aPartitionedOutboxIsPublishedUnderItsOwnName() throws SQLException {
        database.run(
                "CREATE TABLE outbox (id uuid, aggregate_type text, aggregate_id text, event_type text, payload jsonb,"
                        + " headers jsonb, created_at timestamptz DEFAULT now(), PRIMARY KEY (id, created_at))"
                        + " PARTITION BY RANGE (created_at)",
                "CREATE TABLE outbox_all PARTITION OF outbox FOR VALUES FROM (MINVALUE) TO (MAXVALUE)");
        database.apply();
        database.apply();

        database.run(Events.INSERT, Events.INSERT);

        assertThat(database.insertsInSlot()).isEqualTo(2);
        // An insert message names its relation by the oid after the first byte.
        assertThat(database.query("SELECT DISTINCT ('x' || encode(substring(data FROM 2 FOR 4), 'hex'))::bit(32)::int"
                        + "::oid::regclass FROM pg_logical_slot_peek_binary_changes('outbox', NULL, NULL,"
                        + " 'proto_version', '1', 'publication_names', 'outbox') WHERE get_byte(data, 0) = ascii('I')"))
                .containsExactly("outbox");
        assertThatThrownBy(() -> database.run(Events.insertWith("aggregate_type", "'a b'")))
                .hasMessageContaining("outbox_aggregate_type_legal");
    }

    private void applyAndHandToInstaller() throws SQLException {
        database.apply();
        database.run(
                "CREATE ROLE installer LOGIN IN ROLE outbox_owner",
                "ALTER DATABASE " + database.name() + " OWNER TO installer",
                "ALTER PUBLICATION outbox OWNER TO installer");
    }

    private List<String> noticesOfThePublicationScript(String role) throws SQLException {
        try (Connection connection = database.connect(role)) {
            return SqlScripts.inFolder(TestDatabase.SCRIPTS)
                    .only("30_publication.sql")
                    .applyTo(connection)
                    .get(0)
                    .notices();
        }
    }

    private String columns() throws SQLException {
        if (!version.isAtLeast(15)) {
            return "all";
        }
        String listed = database.one(COLUMNS);
        return listed.isEmpty() ? "all" : listed;
    }

    @Test
    void shardsAreRefusedWithoutRowFilters() {
        assumeThat(version.isAtLeast(15)).as("row filters").isFalse();

        assertThatThrownBy(() -> database.install(ShardedDatabase.scripts(2))).hasMessageContaining("PostgreSQL 15");
    }
}
