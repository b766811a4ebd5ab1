package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.DocumentedSql;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.ScriptFolder;
import io.outboxcdc.it.sql.recovery.RecoveryReadinessIT;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.sql.schema.SchemaCommands.schema;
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
        schema(database, "apply", argument).expect(exitCode);

        assertThat(database.query("SELECT rolname FROM pg_roles WHERE rolname ~ 'box'"))
                .isEmpty();
        assertThat(schema(database, "status").expect(3).at("/status")).isEqualTo("not-installed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--set=polling=true", "--set=outbox.replication=off", "--only=inbox"})
    void anInstallationWithoutASlotDoesNotGetOneLater(String variant) throws Exception {
        schema(database, "apply", variant).expect(0);

        schema(database, "apply").expect(0);

        schema(database, "status").expect(0);
        assertThat(database.query(SLOTS)).isEmpty();
    }

    @Test
    void theManualsSwitchFromTheRelayToTheConnectorLeavesACompleteSchema() throws Exception {
        String page = "how-to/run-the-polling-relay.md";
        String section = "From the relay to the connector";
        List<String> blocks = DocumentedSql.of(page, section);
        boolean columnLists = version.compareTo(PostgresVersion.PG15) >= 0;
        schema(database, "apply", "--set=polling=on").expect(0);
        database.run(blocks.get(0));
        database.install(SqlScripts.bundled().only("40_slot.sql"));
        database.run(columnLists ? blocks.get(1) : blocks.get(1).replaceFirst("\\(id, .*\\)", ""));
        database.run("INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('order', '7', '{}')");
        String position = database.one("SELECT confirmed_flush_lsn FROM pg_replication_slots");
        schema(database, "status").expect(3);

        assertThat(DocumentedBlocks.in("docs/" + page, section, "sh"))
                .singleElement()
                .asString()
                .contains("outboxctl schema apply");
        schema(database, "apply").expect(0);

        schema(database, "status").expect(0);
        assertThat(database.one("SELECT count(*) FROM outbox_audit_mark")).isEqualTo("0");
        assertThat(database.query("SELECT slot_name FROM outbox_slot")).containsExactly("outbox");
        assertThat(database.one("SELECT confirmed_flush_lsn FROM pg_replication_slots"))
                .as("the slot keeps the event that followed the cutover")
                .isEqualTo(position);
    }

    @Test
    void theFlagAdvisedForATakenSlotNameCompletesTheInstallation() throws Exception {
        database.run("SELECT pg_create_physical_replication_slot('outbox')");
        try {
            assertThat(schema(database, "apply").expect(1).errors()).contains("--set slot_name=");

            schema(database, "apply", "--set", "slot_name=events").expect(0);

            assertThat(database.query("SELECT slot_name FROM outbox_slot")).containsExactly("events");
        } finally {
            database.run("SELECT pg_drop_replication_slot('outbox')");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--dry-run", "--only=outbox"})
    void aTableOfAnotherShapeIsRefusedBeforeAnyChange(String argument) throws Exception {
        database.run("CREATE TABLE outbox (id uuid PRIMARY KEY, aggregatetype text, aggregateid text, payload jsonb)");

        assertThat(schema(database, "apply", argument).expect(1).errors()).contains("aggregate_id", "#keep-your-table");

        assertThat(database.query("SELECT rolname FROM pg_roles WHERE rolname ~ 'box'"))
                .isEmpty();
        assertThat(schema(database, "status").expect(3).at("/status")).isEqualTo("not-installed");
    }

    @Test
    void anExistingTableOfTheRightShapeIsAdopted() throws Exception {
        database.run("""
                CREATE TABLE outbox (id uuid PRIMARY KEY, aggregate_type text, aggregate_id text, event_type text,
                    payload jsonb, headers jsonb, created_at timestamptz DEFAULT now())""");

        schema(database, "apply").expect(0);

        assertThat(database.query(SLOTS)).containsExactly("outbox");
    }

    @Test
    void theUsersOwnTablesAreLeftAlone() throws Exception {
        database.run("CREATE TABLE outbox (id int)", "CREATE TABLE inbox (mail text)");
        database.install(SqlScripts.bundled().only("10_roles.sql", "15_event_rules.sql", "55_holds.sql"));

        assertThat(schema(database, "apply").expect(0).at("/scripts"))
                .contains("55_")
                .doesNotContain("20_", "40_", "70_");
        schema(database, "status").expect(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 7, 8})
    void anInterruptedInstallationIsCompleted(int applied) throws Exception {
        database.install(
                SqlScripts.bundled().only(ScriptFolder.all().subList(0, applied).toArray(String[]::new)));
        assertThat(schema(database, "status").expect(3).at("/status")).isEqualTo("incomplete");

        assertThat(schema(database, "apply").expect(0).at("/outbox/status")).isEqualTo("current");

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
            String messages = schema(environment, "apply", "--set-passwords", "--writer=app")
                    .expect(1)
                    .errors();
            assertThat(messages).contains(expected).doesNotContain("secret");
            database.run(messages.lines()
                    .filter(line -> line.matches("(CREATE|ALTER|GRANT) .*"))
                    .toArray(String[]::new));
        }

        schema(environment, "apply", "--writer=app").expect(0);

        schema(database, "status").expect(0);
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

        assertThat(schema(database, "apply").expect(1).errors()).contains("outbox_slot");
        database.run("DELETE FROM outbox_slot");
        schema(database, "apply").expect(0);

        assertThat(database.query(SLOTS)).isEmpty();
    }

    @Test
    void aNewerSchemaIsNotDowngraded() throws Exception {
        database.apply();
        database.run("UPDATE outbox_schema_version SET version = '10.0.0'");

        schema(database, "apply").expect(1);

        assertThat(schema(database, "status").expect(3).at("/status")).isEqualTo("newer");
    }

    @Test
    @Tag("smoke")
    void theFolderOfInitSuppliesNamesSettingsAndLogins(@TempDir Path folder) throws Exception {
        CommandResult init = Outboxctl.run(
                Map.of(), "init", folder.toString(), "--name=shop", "--table=Büro Events", "--format=bytes");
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

        CommandResult run = schema(environment, "apply", folder.toString(), "--set-passwords", "--writer=My App")
                .expect(0);

        assertThat(run.at("/settings")).contains("bytea", "5000", "shop_outbox");
        assertThat(init.text() + run.text()).doesNotContain("secret'1", "secret2", "secret3");
        assertThat(database.query("SELECT rolname FROM pg_authid WHERE rolpassword IS NOT NULL"))
                .hasSize(3);
        assertThat(database.one("SELECT pg_has_role('My App', 'shop_outbox_writer', 'USAGE')"))
                .isEqualTo("t");
        database.runAs("shop_outbox_maintenance", "CALL \"Büro Events_cdc\".\"Büro Events_maintain\"()");
        schema(Map.of("JDBC_URL", database.url("shop_outbox_monitor")), "status")
                .expect(0);
    }
}
