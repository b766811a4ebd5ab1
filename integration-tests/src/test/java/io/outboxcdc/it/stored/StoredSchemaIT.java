package io.outboxcdc.it.stored;

import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.sql.fixture.Databases;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import java.nio.file.Files;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** {@code schema apply} upgrades each release's dump to the catalog of a new installation, and keeps its rows. */
@Tag("ci")
class StoredSchemaIT {

    static final List<StoredRelease> DUMPS = StoredRelease.having("database");
    static final List<StoredRelease> CUTOVERS = StoredRelease.having("cutover");
    static final List<StoredRelease> VOLUMES =
            DUMPS.stream().filter(release -> release.minor() >= 8).toList();

    /**
     * It omits the tables that commands create on demand, and comment lines, for which an upgrade does not replace the publication's
     * guard. The recorder leaves a constraint NOT VALID after it writes an invalid event.
     */
    private static final String CATALOG = """
            WITH relation AS (
                SELECT * FROM pg_class WHERE relnamespace::regnamespace::text IN ('public', 'outbox_cdc') AND relname !~ '^outbox_(dead_letter|origin|recovery)')
            SELECT concat_ws(' ', relname, relkind, relpersistence, relreplident, relowner::regrole, reloptions,
                ARRAY(SELECT unnest(relacl)::text ORDER BY 1), pg_get_indexdef(oid), pg_get_viewdef(oid)) FROM relation
            UNION ALL SELECT concat_ws(' ', relname, attname, format_type(atttypid, atttypmod), attnotnull, attidentity,
                attcollation::regcollation, ARRAY(SELECT unnest(attacl)::text ORDER BY 1), pg_get_expr(adbin, adrelid))
                FROM relation r JOIN pg_attribute ON attrelid = r.oid LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
                WHERE attnum > 0 AND NOT attisdropped
            UNION ALL SELECT concat_ws(' ', relname, replace(pg_get_constraintdef(c.oid), ' NOT VALID', ''))
                FROM relation r JOIN pg_constraint c ON conrelid = r.oid
            UNION ALL SELECT concat_ws(' ', pg_get_triggerdef(oid), tgenabled) FROM pg_trigger WHERE NOT tgisinternal
            UNION ALL SELECT concat_ws(' ', proowner::regrole, ARRAY(SELECT unnest(proacl)::text ORDER BY 1),
                regexp_replace(pg_get_functiondef(oid), '(?n)^ *--.*', '', 'g'))
                FROM pg_proc WHERE pronamespace::regnamespace::text IN ('public', 'outbox_cdc') AND proname !~ '^outbox_recovery_(open|rows|end)'
            UNION ALL SELECT concat_ws(' ', evtname, evtevent, evtenabled, evttags, evtfoid::regproc) FROM pg_event_trigger
            UNION ALL SELECT concat_ws(' ', t, pubinsert, pubupdate, pubdelete, pubtruncate, pubviaroot)
                FROM pg_publication_tables t JOIN pg_publication USING (pubname) WHERE schemaname IN ('public', 'outbox_cdc')""";

    private static final String PUBLICATIONS = """
            SELECT concat_ws(' ', pubname, obj_description(oid, 'pg_publication'), rowfilter)
            FROM pg_publication LEFT JOIN pg_publication_tables USING (pubname) ORDER BY 1""";

    @RegisterExtension
    final Databases databases = new Databases();

    @SuppressWarnings("NullAway.Init")
    private TestDatabase database;

    @BeforeEach
    void createDatabase() throws SQLException {
        database = databases.create(PostgresVersion.PG18);
    }

    @ParameterizedTest
    @FieldSource("DUMPS")
    void theCatalogEqualsANewInstallationsAndEveryRowRemains(StoredRelease release) throws Exception {
        release.restore("database", database::connect);
        List<String> tables = database.query(
                "SELECT tablename FROM pg_tables WHERE schemaname IN ('public', 'outbox_cdc') AND tablename <> 'outbox_schema_version'");
        database.run("CREATE SCHEMA saved");
        for (String table : tables) {
            database.run("CREATE TABLE saved.%1$s AS TABLE %1$s".formatted(table));
        }

        schema("apply");

        schema("status");
        assertThat(database.query("SELECT id FROM outbox")).contains(release.event("letter"));
        // Retention and the record of deletions refresh their views of the catalog.
        for (String table : tables) {
            assertThat(database.query("""
                    SELECT to_jsonb(s) FROM saved.%1$s s
                    WHERE NOT EXISTS (SELECT FROM %1$s p WHERE to_jsonb(p) @> to_jsonb(s)
                        - '{columns_lsn, column_versions, watched, watched_since, watched_lsn, passed_lsn}'::text[])""".formatted(table)))
                    .as("changed rows of " + table)
                    .isEmpty();
        }
        // An upgrade lets no writer read payloads. The changelog has this step for ORMs.
        assertThat(database.one("SELECT has_table_privilege('outbox_writer', 'outbox', 'SELECT')"))
                .isEqualTo("f");
        database.run("GRANT SELECT ON outbox TO outbox_writer");
        List<String> upgraded = database.query(CATALOG);
        database.empty();
        schema("apply", "--set=polling=on", "--set=replication=on");
        schema("apply", "--only=inbox");
        assertThat(upgraded).containsExactlyInAnyOrderElementsOf(database.query(CATALOG));
    }

    @ParameterizedTest
    @FieldSource("CUTOVERS")
    void anUnfinishedCutoverToShardsIsKeptAndCanBeCompleted(StoredRelease release) throws Exception {
        release.restore("cutover", database::connect);
        List<String> publications = database.query(PUBLICATIONS);
        String retire = Files.readString(TestDatabase.SCRIPTS.resolve("migrations/reshard_2_retire.sql"));

        // The first releases of init wrote no file for this command.
        if (release.has("init/schema.properties")) {
            schema("apply", release.file("init").toString());
        } else {
            schema("apply");
        }

        assertThat(database.query(PUBLICATIONS)).isEqualTo(publications).hasSize(3);
        assertThat(database.query("SELECT aggregate_type FROM outbox")).containsExactly("before", "after");

        // The former slot was created after the dump, so it is not the one that the cutover has closed.
        database.run("SELECT pg_drop_replication_slot('outbox')");
        assertThatThrownBy(() -> database.runAs("postgres", retire))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("55000"));
        database.run("DELETE FROM outbox_slot WHERE slot_name = 'outbox'", retire);
        assertThat(database.query("SELECT pubname FROM pg_publication"))
                .containsExactlyInAnyOrder("outbox_1_of_2", "outbox_2_of_2");
    }

    /** Compose applies the scripts to its volume with psql, and then sets the passwords. */
    @ParameterizedTest
    @FieldSource("VOLUMES")
    @RequiresProgram("psql")
    void composesVolumeGetsTheCurrentLogins(StoredRelease release) throws Exception {
        release.restore("database", database::connect);
        String formerLogin = "SELECT rolcanlogin FROM pg_roles WHERE rolname = 'outbox_upkeep_job' AND rolcanlogin";
        assertThat(database.query(formerLogin)).hasSize(release.minor() <= 11 ? 1 : 0);

        Shell.run(
                """
                for script in sql/[0-9]*.sql; do psql -X -v ON_ERROR_STOP=1 -f "$script"; done
                sed "s/DATABASE shop/DATABASE $PGDATABASE/" dist/compose/logins.sql | psql -X -v ON_ERROR_STOP=1""",
                Map.of(
                        "PGHOST",
                        "localhost",
                        "PGPORT",
                        String.valueOf(database.port()),
                        "PGUSER",
                        "postgres",
                        "PGDATABASE",
                        database.name()));

        assertThat(database.query(formerLogin)).isEmpty();
        database.runAs(
                "shop", "INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('order', '1', '{}')");
        for (String login : List.of("outbox_maintenance", "outbox_recovery")) {
            assertThat(database.queryAs(login, "SELECT id FROM outbox")).contains(release.event("letter"));
        }
    }

    private void schema(String... arguments) {
        List<String> all = new ArrayList<>(List.of("schema"));
        all.addAll(List.of(arguments));
        Outboxctl.run(Map.of("JDBC_URL", database.url("postgres")), all.toArray(String[]::new))
                .expect(0);
    }
}
