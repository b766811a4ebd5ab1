package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.recovery.RecoveryReadinessIT;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import static io.outboxcdc.it.sql.schema.SchemaCommands.schema;
import static org.assertj.core.api.Assertions.assertThat;

/** Follows the pages that install and remove the SQL, and compares their description with the catalog. */
@Tag("full")
@RequiresProgram({"psql", "setsid"})
class InstallationPagesIT extends EachPostgresVersion {

    private static final String PAGE = "sql/README.md";
    private static final String REVIEW = "What is installed";
    private static final String ROLES = "SELECT rolname FROM pg_roles WHERE rolname ~ 'box' ORDER BY 1";
    private static final String PASSWORDS = "SELECT rolname, rolpassword FROM pg_authid WHERE rolpassword IS NOT NULL";

    /** Each role's attributes, memberships, and access to the database. */
    private static final String PRIVILEGES = """
            SELECT (rolname, rolcanlogin, rolreplication, rolpassword IS NOT NULL,
                has_database_privilege(oid, current_database(), 'CONNECT'), has_database_privilege(oid, current_database(), 'TEMPORARY'),
                ARRAY(SELECT roleid::regrole::text FROM pg_auth_members WHERE member = r.oid ORDER BY 1))
            FROM pg_authid r WHERE rolname ~ 'box|shop_app' ORDER BY rolname""";

    /** The columns, constraints and indexes of the outbox in the schema {@code %1$s}, without the schema's name. */
    private static final String TABLE = """
            SELECT replace(line, '%1$s.outbox ', 'outbox ') FROM (
                SELECT (attnum, attname, format_type(atttypid, atttypmod), attnotnull, pg_get_expr(adbin, adrelid))::text
                FROM pg_attribute LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
                WHERE attrelid = '%1$s.outbox'::regclass AND attnum > 0
                UNION ALL SELECT conname || pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = '%1$s.outbox'::regclass
                UNION ALL SELECT pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid = '%1$s.outbox'::regclass
                UNION ALL SELECT tgname FROM pg_trigger WHERE tgrelid = '%1$s.outbox'::regclass AND tgtype & 4 <> 0) AS lines (line)
            ORDER BY 1""";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path folder;

    @BeforeEach
    void createTheApplicationsRole() throws SQLException {
        database.run("CREATE ROLE shop_app LOGIN");
    }

    @Test
    void aLaterRunAddsTheOtherLoginsAndKeepsTheFirst() throws Exception {
        apply(List.of("DB"), "--writer=shop_app");
        List<String> first = database.query("SELECT login FROM (" + PASSWORDS + ") AS login");

        assertThat(database.query(PASSWORDS)).containsExactly("outbox_cdc");
        assertThat(database.query(ROLES)).doesNotContain("outbox_maintenance", "outbox_recovery");

        apply(List.of("MONITOR", "MAINTENANCE", "RECOVERY"));

        assertThat(database.query("SELECT login FROM (" + PASSWORDS + ") AS login"))
                .containsAll(first)
                .hasSize(4);
        assertServicesWork();
    }

    @Test
    void psqlLeadsToTheSameRolesAsTheCommandEvenWithoutPublicAccess() throws Exception {
        database.run("REVOKE ALL ON DATABASE " + database.name() + " FROM PUBLIC");
        try {
            shell(
                    "PATH=$PWD:$PATH; cd " + folder + "\n"
                            + DocumentedBlocks.in(PAGE, "Apply the scripts", "sh")
                                    .get(0)
                            + DocumentedBlocks.in(PAGE, "psql", "sh").get(0),
                    0);
            psql(DocumentedBlocks.in(PAGE, "psql", "sql").get(0), 0);

            schema(database, "status").expect(0);
            assertServicesWork();
            List<String> byPsql = database.query(PRIVILEGES);
            apply(List.of("DB", "MONITOR", "MAINTENANCE", "RECOVERY"), "--writer=shop_app");
            assertThat(database.query(PRIVILEGES)).isEqualTo(byPsql);
        } finally {
            database.run("GRANT CONNECT, TEMPORARY ON DATABASE " + database.name() + " TO PUBLIC");
        }
    }

    @Test
    void theReviewShowsTheInstalledTable() throws Exception {
        database.apply();

        database.run(
                "CREATE SCHEMA shown",
                "SET search_path = shown, public",
                DocumentedBlocks.in(PAGE, REVIEW, "sql").get(0),
                "SET search_path = pg_catalog");
        try {
            assertThat(database.query(TABLE.formatted("shown"))).isEqualTo(database.query(TABLE.formatted("public")));
        } finally {
            database.run("DROP SCHEMA shown CASCADE", "RESET search_path");
        }
    }

    @Test
    void theReviewListsEveryRoleAndCountsTheOtherObjects() throws Exception {
        String settings = "SELECT (name, setting) FROM pg_settings WHERE source !~ 'session|client' ORDER BY 1";
        List<String> before = database.query(settings);
        apply(List.of("DB", "MONITOR", "MAINTENANCE", "RECOVERY"));
        schema(database, "apply", "--only=inbox").expect(0);
        String review =
                DocumentedBlocks.text(PAGE).split("## " + REVIEW + "\n", 2)[1].split("\n## ", 2)[0];

        assertThat(Pattern.compile("(?m)^\\| (`\\w+` \\| [^|]+) \\|")
                        .matcher(review)
                        .results()
                        .map(row -> row.group(1)))
                .containsExactlyInAnyOrderElementsOf(database.query("""
                        SELECT format('`%s` | %s', rolname, concat_ws(', ', CASE WHEN rolcanlogin THEN 'LOGIN' ELSE 'NOLOGIN' END,
                            CASE WHEN rolreplication THEN 'REPLICATION' END,
                            CASE WHEN rolsuper OR rolcreaterole OR rolcreatedb OR rolbypassrls THEN 'more' END,
                            (SELECT string_agg(format('in `%s`', roleid::regrole), ', ') FROM pg_auth_members WHERE member = r.oid)))
                        FROM pg_roles r WHERE oid >= 16384 AND rolname <> 'shop_app'"""));
        assertThat(review).contains(database.query("""
                SELECT format('%s supporting tables', count(*) FILTER (WHERE relkind = 'r' AND relname ~ '^outbox_')) FROM pg_class
                UNION ALL SELECT format('`%s`', relname) FROM pg_class
                    WHERE oid >= 16384 AND (relkind IN ('v', 'm', 'p', 'f') OR relkind = 'r' AND relname !~ '^outbox_')
                UNION ALL SELECT format('%s functions and procedures', count(*)) FROM pg_proc WHERE oid >= 16384
                UNION ALL SELECT format('%s are SECURITY DEFINER', count(*)) FROM pg_proc WHERE oid >= 16384 AND prosecdef
                UNION ALL SELECT format('event trigger `%s`', evtname) FROM pg_event_trigger
                UNION ALL SELECT format('%s triggers on the outbox', count(*)) FROM pg_trigger WHERE NOT tgisinternal
                UNION ALL SELECT format('publication `%s`', pubname) FROM pg_publication
                UNION ALL SELECT format('slot `%s`', slot_name) FROM pg_replication_slots"""));
        assertThat(database.query("""
                        SELECT extname FROM pg_extension WHERE oid >= 16384
                        UNION ALL SELECT tgname FROM pg_trigger WHERE NOT tgisinternal AND tgtype & 4 <> 0
                        UNION ALL SELECT setconfig::text FROM pg_db_role_setting
                        UNION ALL SELECT proname FROM pg_proc WHERE oid >= 16384 AND prosecdef
                            AND (proowner <> 'outbox_owner'::regrole OR proconfig::text !~ 'search_path=pg_catalog')""")).as("what the page rules out").isEmpty();
        assertThat(database.query(settings)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstCommandInstallsTheOutboxAgainAfterARemoval(boolean withoutRoles) throws Exception {
        apply(List.of("DB"), "--writer=shop_app");
        schema(database, "apply", "--only=inbox").expect(0);
        psql(migration("uninstall"), 0);
        if (withoutRoles) {
            psql(migration("drop_roles"), 0);
        }

        schema(database, "apply").expect(0);
        assertThat(database.query("TABLE pg_replication_slots"))
                .as("after an upgrade of the inbox")
                .isEmpty();
        apply(List.of("DB"), "--writer=shop_app");

        schema(database, "status").expect(0);
        database.runAs("shop_app", Events.INSERT);
        assertThat(database.insertsInSlot()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"partition_by=none", "partition_by=day", "polling=on", "table_free=on"})
    void theRolesCanBeDroppedOnlyAfterTheUninstallation(String setting) throws Exception {
        apply(List.of("DB", "MONITOR", "MAINTENANCE", "RECOVERY"), "--writer=shop_app", "--set=" + setting);
        database.runAs("shop_app", Events.INSERT);
        // As the audit gets on a partition when it is detached.
        database.run(database.query("SELECT format('GRANT SELECT (id) ON %s TO outbox_monitor', inhrelid::regclass)"
                        + " FROM pg_inherits WHERE inhparent = 'outbox'::regclass")
                .toArray(String[]::new));
        List<String> installed = database.query(PRIVILEGES);

        psql(migration("drop_roles"), 0);
        assertThat(database.query(PRIVILEGES)).isEqualTo(installed);

        schema(database, "remove", "--yes", "--accept-loss").expect(0);

        assertThat(database.query(ROLES)).isEmpty();
        assertThat(database.query("SELECT id FROM outbox")).hasSize(1);
    }

    private void assertServicesWork() throws Exception {
        database.runAs("outbox_maintenance", "CALL outbox_maintain()");
        database.replicate("outbox_recovery").close();
        assertThat(RecoveryReadinessIT.findings(database, "outbox_recovery", Map.of()))
                .isEmpty();
        database.runAs("outbox_monitor", "TABLE outbox_slot");
        database.runAs("shop_app", Events.INSERT);
        assertThat(database.insertsInSlot()).isOne();
    }

    private void apply(List<String> passwords, String... options) {
        Map<String, String> environment = new HashMap<>(Map.of("JDBC_URL", database.url("postgres")));
        passwords.forEach(kind -> environment.put("OUTBOX_" + kind + "_PASSWORD", "secret"));
        schema(environment, ("apply --set-passwords " + String.join(" ", options)).split(" "))
                .expect(0);
    }

    private static String migration(String name) {
        return "\\i " + TestDatabase.SCRIPTS.resolve("migrations/" + name + ".sql");
    }

    /** Without a terminal, psql reads passwords from its input. */
    private void psql(String statements, int exitCode) throws Exception {
        Path file = Files.writeString(folder.resolve("typed.sql"), statements);
        shell("yes secret | setsid -w psql -X -v ON_ERROR_STOP=1 -d \"$DATABASE_URL\" -f " + file, exitCode);
    }

    private void shell(String command, int exitCode) throws Exception {
        String url = "postgresql://postgres@127.0.0.1:" + database.port() + "/" + database.name();
        try (LoggedProcess shell = LoggedProcess.start(
                folder, Map.of("DATABASE_URL", url), "bash", "-euc", "cd " + TestHome.path() + "\n" + command)) {
            shell.awaitExit(exitCode);
        }
    }
}
