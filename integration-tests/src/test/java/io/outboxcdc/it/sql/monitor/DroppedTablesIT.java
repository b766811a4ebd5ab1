package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.PrintedAdvice;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** A tool that makes the database match its models, such as {@code drizzle-kit push --force}, drops the supporting tables. */
@Tag("full")
class DroppedTablesIT extends WatchedDatabase {

    private static final String CODE = "SUPPORTING_TABLES_MISSING";
    private static final String TABLES =
            "SELECT format('%I.%I', schemaname, tablename) FROM pg_tables WHERE tablename ~ '^outbox_[a-z]' ORDER BY 1";
    private static final String SETTINGS =
            "SELECT settings FROM outbox_schema_version ORDER BY applied_at DESC LIMIT 1";

    private final Map<String, String> connector = ConnectorVariant.shipped("minimal/outbox-connector.json");

    @BeforeEach
    void createDatabase() throws SQLException {
        create(Map.of());
        connector.put("database.dbname", database.name());
    }

    @Test
    void statusAndDoctorNameTheCommandThatRestoresTheTablesAndTheirSettings() throws Exception {
        database.apply(
                SqlScripts.bundled().with("outbox.max_record_bytes", "5000").with("outbox.allow_null_payload", "on"));
        database.run(Events.INSERT);
        String settings = database.one(SETTINGS);
        List<String> tables = dropSupportingTables();

        CommandResult status = Outboxctl.run(environment(), "status", "--wait=0s");

        assertThat(status.output()).contains("outboxctl schema apply").containsPattern("Database +DEGRADED");
        obeyDoctor();
        assertThat(database.query(TABLES)).isEqualTo(tables);
        assertThat(database.one(SETTINGS)).isEqualTo(settings);
        assertThat(database.query("SELECT slot_name FROM outbox_slot")).containsExactly("outbox");
    }

    @Test
    void aNamedPipelineIsRestoredWithItsOwnRolesAndSlot() throws Exception {
        PipelineNames names =
                new PipelineNames("billing", new TableName("billing", "outbox"), new TableName("billing", "inbox"));
        database.apply(SqlScripts.bundled().named(names));
        String slot = database.one("SELECT slot_name FROM outbox_cdc_billing.outbox_slot");
        connector.putAll(Map.of("slot.name", slot, "publication.name", slot, "table.include.list", "billing.outbox"));
        connector.replaceAll((key, value) -> value.replace("public.outbox", "billing.outbox"));
        List<String> tables = dropSupportingTables();

        obeyDoctor();

        assertThat(database.query(TABLES)).isEqualTo(tables);
        assertThat(database.query("SELECT slot_name FROM outbox_cdc_billing.outbox_slot"))
                .containsExactly(slot);
        assertThat(database.query("SELECT slot_name FROM pg_replication_slots")).containsExactly(slot);
    }

    @Test
    void maintenanceOfAPartitionedOutboxResumes() throws Exception {
        Upkeep.of(database, "day");
        String registry =
                "SELECT concat_ws(' ', partition_name, range_from, range_to) FROM outbox_partition ORDER BY 1";
        List<String> partitions = database.query(registry);
        dropSupportingTables();

        obeyDoctor();

        assertThat(database.query(registry)).containsAll(partitions);
        database.run("UPDATE outbox_upkeep SET make_ahead = '10 days'", "CALL outbox_maintain()");
        assertThat(database.query(registry)).hasSizeGreaterThan(partitions.size());
    }

    @Test
    void singleTablesAreRestored() throws Exception {
        database.apply();
        List<String> tables = database.query(TABLES);
        for (String dropped :
                List.of("outbox_slot, outbox_audit_state", "outbox_audit_mark, outbox_audit_event, outbox_kept_row")) {
            database.run("DROP TABLE " + dropped + " CASCADE");
            assertThat(Outboxctl.run(environment(), "schema", "status").output())
                    .contains("57_audit.sql");

            obeyDoctor();

            assertThat(database.query(TABLES)).isEqualTo(tables);
        }
    }

    @Test
    void anOwnTableNeedsOnlyTheTablesThatItHad() throws Exception {
        database.run(
                "CREATE TABLE outbox (id serial PRIMARY KEY, aggregate_type text, aggregate_id text, payload text)",
                "CREATE PUBLICATION outbox FOR TABLE outbox");
        createSlot("outbox");
        assertThat(doctor()).extracting(PrintedAdvice::code).doesNotContain(CODE);
        database.apply(SqlScripts.bundled().only("10_roles.sql", "15_event_rules.sql", "55_holds.sql", "57_audit.sql"));
        assertThat(doctor()).extracting(PrintedAdvice::code).doesNotContain(CODE);
        List<String> tables = dropSupportingTables();

        obeyDoctor();

        assertThat(database.query(TABLES)).isEqualTo(tables);
    }

    private List<String> dropSupportingTables() throws SQLException {
        List<String> tables = database.query(TABLES);
        database.run("DROP TABLE " + String.join(", ", tables) + " CASCADE");
        return tables;
    }

    private void obeyDoctor() throws IOException {
        String command = PrintedAdvice.of(CODE, doctor()).first("outboxctl (schema apply .*?) to ");
        Outboxctl.run(environment(), command.split(" ")).expect(0);
        assertThat(doctor()).extracting(PrintedAdvice::code).doesNotContain(CODE, "RETENTION_BLOCKED");
    }

    private List<PrintedAdvice> doctor() throws IOException {
        Path file = Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(connector));
        return PrintedAdvice.in(Outboxctl.run(environment(), "doctor", "--output=json", "--connector-config=" + file)
                .json());
    }

    private Map<String, String> environment() {
        return Map.of("JDBC_URL", database.url("postgres"));
    }
}
