package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

/** The scripts in databases that have their own settings, privileges, encoding or an earlier installation. */
@Tag("ci")
class ExistingDatabaseIT extends EachPostgresVersion {

    private static final SqlScripts SCRIPTS = SqlScripts.bundled();
    private static final String INSERT_WITHOUT_ID =
            "INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload) VALUES ('Order', '7', 'Placed', '{}')";

    @ParameterizedTest
    @ValueSource(strings = {"none", "day"})
    @Tag("smoke")
    void theReleasedSchemaIsUpgradedWithItsData(String partitionBy) throws Exception {
        grantEverythingToAnon();
        try (FileSystem released = FileSystems.newFileSystem(Path.of("src/test/resources/released-sql.zip"))) {
            database.install(SqlScripts.inFolder(released.getPath("sql")).with("outbox.partition_by", partitionBy));
        }
        database.run(
                Events.INSERT,
                "CALL outbox_maintain()",
                "CREATE ROLE reports LOGIN",
                "GRANT SELECT ON outbox_slot TO reports");
        String slot = "SELECT (registered_lsn, owes_events, counted_since, system_identifier) FROM outbox_slot";
        String before = database.one(slot);

        database.install(SCRIPTS);
        database.run(INSERT_WITHOUT_ID, "CALL outbox_maintain()");

        assertThat(database.queryAs("reports", slot)).containsExactly(before);
        assertThat(database.insertsInSlot()).isEqualTo(2);
        assertThat(database.query("SELECT id FROM outbox")).hasSize(2);
        assertThat(openToAnon()).containsExactly("inbox", "inbox_message", "outbox");
    }

    @ParameterizedTest
    @CsvSource({"outbox.polling,on", "outbox.partition_by,day"})
    void aNewInstallationHasNoDefaultPrivileges(String setting, String value) throws SQLException {
        grantEverythingToAnon();

        database.install(SCRIPTS.with(setting, value));

        assertThat(openToAnon()).isEmpty();
    }

    @Test
    void aLaterGrantOnTheOutboxStaysAndIsReported() throws SQLException {
        grantEverythingToAnon();
        database.install(SCRIPTS);
        database.run("GRANT INSERT ON outbox TO anon");

        String notices = database.install(SCRIPTS);

        assertThat(openToAnon()).containsExactly("outbox");
        assertThat(notices).contains("REVOKE ALL ON public.outbox FROM anon");
    }

    @Test
    void theSessionKeepsItsSearchPath() throws SQLException {
        database.run("SET search_path = orders, \"Other\"");

        for (String script : SCRIPTS.texts().values()) {
            database.run("BEGIN", "SET LOCAL search_path = mine", script);
            assertThat(database.one("SHOW search_path")).isEqualTo("mine");
            assertThat(database.one("SHOW lock_timeout")).isEqualTo("0");
            database.run("COMMIT");
            // Without a transaction, as in psql.
            database.run(script.split("(?<=END \\$\\$;)"));
            assertThat(database.one("SHOW search_path")).isEqualTo("orders, \"Other\"");
        }
    }

    @Test
    void aRevokedConnectPrivilegeStaysRevoked() throws SQLException {
        String revoke = "REVOKE CONNECT ON DATABASE " + database.name() + " FROM ";
        String mayConnect = "SELECT rolname FROM pg_roles WHERE rolname ~ 'box_'"
                + " AND has_database_privilege(oid, current_database(), 'CONNECT')";
        database.run(revoke + "PUBLIC");
        try {
            database.install(SCRIPTS.with("outbox.polling", "on"));
            assertThat(database.query(mayConnect)).hasSize(5);
            database.run(revoke + String.join(", ", database.query(mayConnect)));

            database.install(SCRIPTS.with("outbox.polling", "on"));

            assertThat(database.query(mayConnect)).isEmpty();
        } finally {
            database.run("GRANT CONNECT ON DATABASE " + database.name() + " TO PUBLIC");
        }
    }

    @ParameterizedTest
    @CsvSource({"CREATEROLE,installer", "NOCREATEROLE,installer", "NOCREATEROLE,postgres"})
    void oneErrorListsEverythingThatTheAdministratorMustRun(String attribute, String owner) throws SQLException {
        database.run(
                "CREATE ROLE installer LOGIN " + attribute, "ALTER DATABASE " + database.name() + " OWNER TO " + owner);

        try (Connection installer = database.connect("installer")) {
            String error = String.valueOf(catchThrowable(() -> SCRIPTS.applyTo(installer)));
            database.run(error.substring(error.indexOf('\n')));
            SCRIPTS.applyTo(installer);
        }

        database.runAs("installer", INSERT_WITHOUT_ID);
        assertThat(database.insertsInSlot()).isEqualTo(1);
    }

    @Test
    void theVariantWithoutASlotInstallsWithTheDefaultWalLevel(@TempDir Path folder) throws Exception {
        TestDatabase plain = databases.create(version, Map.of("wal_level", "replica"));
        SCRIPTS.withoutSlot().writeTo(folder);

        plain.install(SqlScripts.inFolder(folder));
        plain.run("SET ROLE outbox_writer", INSERT_WITHOUT_ID, "RESET ROLE");

        assertThat(plain.query("SELECT id FROM outbox")).hasSize(1);
        assertThat(plain.query("SELECT pubname FROM pg_publication")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"SQL_ASCII,fc", "WIN1252,81"})
    void textThatCannotBecomeUtf8IsRejected(String encoding, String hexByte) throws SQLException {
        database.run("CREATE DATABASE legacy ENCODING '" + encoding + "' LOCALE 'C' TEMPLATE template0");
        String bad = "convert_from('\\x" + hexByte + "', '" + encoding + "')";
        String json = "jsonb_build_object('a', " + bad + ")";
        try (Connection connection =
                        DriverManager.getConnection(database.url("postgres").replace(database.name(), "legacy"));
                Statement statement = connection.createStatement()) {
            SCRIPTS.withoutSlot().applyTo(connection);

            assertThat(statement.executeUpdate(Events.insertWith("payload", "'\"grün\"'")))
                    .isOne();
            Map.of("aggregate_type", bad, "aggregate_id", bad, "event_type", bad, "payload", json, "headers", json)
                    .forEach((column, value) -> assertThatThrownBy(
                                    () -> statement.execute(Events.insertWith(column, value)))
                            .hasMessageContaining("outbox_text_encoding"));
        } finally {
            database.run("DROP DATABASE legacy (FORCE)");
        }
    }

    @Test
    void aBackupRoleKeepsReadingEveryTable() throws SQLException {
        database.run(
                "CREATE ROLE backup", "ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT SELECT ON TABLES TO backup");

        database.apply();
        database.apply();

        assertThat(database.query("""
                SELECT relname FROM pg_class WHERE relnamespace::regnamespace::text ~ '^public$|_cdc' AND relkind = 'r'
                    AND NOT has_table_privilege('backup', oid, 'SELECT')""")).isEmpty();
    }

    private void grantEverythingToAnon() throws SQLException {
        database.run(
                "CREATE ROLE anon",
                "ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON TABLES TO anon",
                "ALTER DEFAULT PRIVILEGES GRANT ALL ON FUNCTIONS TO anon");
    }

    private List<String> openToAnon() throws SQLException {
        return database.query("""
                SELECT relname FROM pg_class WHERE relnamespace::regnamespace::text ~ '^public$|_cdc' AND relkind IN ('r', 'p')
                    AND has_table_privilege('anon', oid, 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE, TRIGGER')
                UNION SELECT proname FROM pg_proc WHERE pronamespace::regnamespace::text ~ '^public$|_cdc'
                    AND proname !~ '_(refuse|event_is_legal|shard_of|wake_relays|guard_publication)$'
                    AND has_function_privilege('anon', oid, 'EXECUTE')
                ORDER BY 1""");
    }
}
