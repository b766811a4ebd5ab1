package io.outboxcdc.it.sql.schema;

import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.ScriptFolder;
import io.outboxcdc.it.sql.recovery.RecoveryReadinessIT;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** First installations with {@code outboxctl schema}, and what it refuses. */
@Tag("full")
class SchemaCommandIT extends EachPostgresVersion {

    private static final String SLOTS = "SELECT slot_name FROM pg_replication_slots";

    @ParameterizedTest
    @CsvSource({
        "--dry-run,0",
        "--set=payload_tpye=text,2",
        "--name=a;b,2",
        "--writer=nobody,1",
        "--set-passwords,1",
        "no-such-folder,1"
    })
    void aDryRunOrABadArgumentChangesNothing(String argument, int exitCode) throws Exception {
        SchemaRun.of(database, "apply", argument).exits(exitCode);

        assertThat(database.query("SELECT rolname FROM pg_roles WHERE rolname ~ 'box'"))
                .isEmpty();
        assertThat(SchemaRun.of(database, "status").exits(3).at("/status")).isEqualTo("not-installed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--set=polling=true", "--set=outbox.replication=off", "--only=inbox"})
    void anInstallationWithoutASlotDoesNotGetOneLater(String variant) throws Exception {
        SchemaRun.of(database, "apply", variant).exits(0);

        SchemaRun.of(database, "apply").exits(0);

        SchemaRun.of(database, "status").exits(0);
        assertThat(database.query(SLOTS)).isEmpty();
    }

    @Test
    void theFlagAdvisedForATakenSlotNameCompletesTheInstallation() throws Exception {
        database.run("SELECT pg_create_physical_replication_slot('outbox')");
        try {
            assertThat(SchemaRun.of(database, "apply").exits(1).messages()).contains("--set slot_name=");

            SchemaRun.of(database, "apply", "--set", "slot_name=events").exits(0);

            assertThat(database.query("SELECT slot_name FROM outbox_slot")).containsExactly("events");
        } finally {
            database.run("SELECT pg_drop_replication_slot('outbox')");
        }
    }

    @Test
    void theUsersOwnTablesAreLeftAlone() throws Exception {
        database.run("CREATE TABLE outbox (id int)", "CREATE TABLE inbox (mail text)");
        database.install(SqlScripts.bundled().only("10_roles.sql", "15_event_rules.sql", "55_holds.sql"));

        assertThat(SchemaRun.of(database, "apply").exits(0).at("/scripts"))
                .contains("55_")
                .doesNotContain("20_", "40_", "70_");
        SchemaRun.of(database, "status").exits(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 7, 8})
    void anInterruptedInstallationIsCompleted(int applied) throws Exception {
        database.install(
                SqlScripts.bundled().only(ScriptFolder.all().subList(0, applied).toArray(String[]::new)));
        assertThat(SchemaRun.of(database, "status").exits(3).at("/status")).isEqualTo("incomplete");

        assertThat(SchemaRun.of(database, "apply").exits(0).at("/inbox/status")).isEqualTo("current");

        database.run("SET ROLE outbox_writer", Events.INSERT, "RESET ROLE");
        assertThat(database.insertsInSlot()).isOne();
    }

    @Test
    void thePrintedStatementsCompleteAnInstallationByAnOwnerWithoutPrivileges() throws Exception {
        database.run(
                "CREATE ROLE plain LOGIN",
                "CREATE ROLE app",
                "ALTER DATABASE " + database.one("SELECT quote_ident(current_database())") + " OWNER TO plain");
        Map<String, String> environment = Map.of(
                "JDBC_URL",
                database.url("plain"),
                "OUTBOX_DB_PASSWORD",
                "secret1",
                "OUTBOX_MONITOR_PASSWORD",
                "secret2",
                "OUTBOX_MAINTENANCE_PASSWORD",
                "secret3",
                "OUTBOX_RECOVERY_PASSWORD",
                "secret4");

        for (String expected : List.of("CREATE ROLE outbox_owner", "\\password outbox_cdc")) {
            String messages = SchemaRun.of(environment, new StringWriter(), "apply", "--set-passwords", "--writer=app")
                    .exits(1)
                    .messages();
            assertThat(messages).contains(expected).doesNotContain("secret");
            database.run(messages.lines()
                    .filter(line -> line.matches("(CREATE|ALTER|GRANT) .*"))
                    .toArray(String[]::new));
        }

        SchemaRun.of(database, "status").exits(0);
        database.runAs("outbox_maintenance", "CALL outbox_maintain()");
        database.replicate("outbox_recovery").close();
        assertThat(RecoveryReadinessIT.findings(database, "outbox_recovery", Map.of()))
                .isEmpty();
        database.run("SET ROLE app", Events.INSERT, "RESET ROLE");
        assertThat(database.insertsInSlot()).isOne();
    }

    @Test
    void aMissingSlotIsNotRecreated() throws Exception {
        database.apply();
        database.run(Events.INSERT, "SELECT pg_drop_replication_slot('outbox')");

        assertThat(SchemaRun.of(database, "apply").exits(1).messages()).contains("outbox_slot");
        database.run("DELETE FROM outbox_slot");
        SchemaRun.of(database, "apply").exits(0);

        assertThat(database.query(SLOTS)).isEmpty();
    }

    @Test
    void aNewerSchemaIsNotDowngraded() throws Exception {
        database.apply();
        database.run("UPDATE outbox_schema_version SET version = '10.0.0'");

        SchemaRun.of(database, "apply").exits(1);

        assertThat(SchemaRun.of(database, "status").exits(3).at("/status")).isEqualTo("newer");
    }

    @Test
    @Tag("smoke")
    void theFolderOfInitSuppliesNamesSettingsAndLogins(@TempDir Path folder) throws Exception {
        StringWriter messages = new StringWriter();
        PrintWriter console = new PrintWriter(messages);
        Outboxctl.run(
                Map.of(),
                console,
                console,
                "init",
                folder.toString(),
                "--name=shop",
                "--table=Büro Events",
                "--format=bytes");
        Path file = folder.resolve("schema.properties");
        Files.writeString(
                file, "\uFEFF" + (Files.readString(file) + "max_record_bytes = 5000 \n").replace("\n", "\r\n"));
        database.run("CREATE ROLE \"My App\"");
        Map<String, String> environment = Map.of(
                "JDBC_URL",
                database.url("postgres"),
                "OUTBOX_SHOP_DB_PASSWORD",
                "secret'1",
                "OUTBOX_SHOP_MONITOR_PASSWORD",
                "secret2",
                "OUTBOX_SHOP_MAINTENANCE_PASSWORD",
                "secret3");

        SchemaRun run = SchemaRun.of(
                        environment, messages, "apply", folder.toString(), "--set-passwords", "--writer=My App")
                .exits(0);

        assertThat(run.at("/settings")).contains("bytea", "5000", "shop_outbox");
        assertThat(run.toString()).doesNotContain("secret");
        assertThat(database.query("SELECT rolname FROM pg_authid WHERE rolpassword IS NOT NULL"))
                .hasSize(3);
        assertThat(database.one("SELECT pg_has_role('My App', 'shop_outbox_writer', 'USAGE')"))
                .isEqualTo("t");
        database.runAs("shop_outbox_maintenance", "CALL \"Büro Events_maintain\"()");
        SchemaRun.of(Map.of("JDBC_URL", database.url("shop_outbox_monitor")), messages, "status")
                .exits(0);
    }
}
