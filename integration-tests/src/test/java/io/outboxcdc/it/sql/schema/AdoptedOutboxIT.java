package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.PrintedAdvice;
import io.outboxcdc.it.sql.fixture.ApplicationTables;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.it.sql.recovery.RecoveryReadinessIT;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.sql.fixture.ApplicationTables.OWNER;
import static io.outboxcdc.it.sql.schema.SchemaCommands.schema;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

/** An outbox from the application's own migration gets every guarantee, and keeps its owner. */
@Tag("ci")
class AdoptedOutboxIT extends EachPostgresVersion {
    private static final String OWNER_OF_OUTBOX =
            "SELECT relowner::regrole FROM pg_class WHERE oid = 'outbox'::regclass";
    private static final String DELETED = "SELECT outbox_deleted_events('outbox', true)";

    private static final String DEFINITION = """
            SELECT concat_ws(' ', attrelid::regclass, attnum, attname, format_type(atttypid, atttypmod), attnotnull, attcollation,
                attidentity, pg_get_expr(adbin, adrelid), reloptions)
            FROM pg_attribute JOIN pg_class c ON c.oid = attrelid LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
            WHERE relname ~ '^(outbox$|inbox)' AND relkind = 'r' AND attnum > 0
            UNION ALL SELECT indexdef FROM pg_indexes WHERE tablename ~ '^(outbox$|inbox)'
            UNION ALL SELECT conname || pg_get_constraintdef(oid) FROM pg_constraint
            WHERE conrelid::regclass::text ~ '^(outbox$|inbox)' AND conname <> 'outbox_event_legal'
            ORDER BY 1""";

    @TempDir
    Path folder;

    @BeforeEach
    void migrate() throws SQLException {
        ApplicationTables.create(database, "outbox");
    }

    @Test
    void theMigrationsCreateTheSameTablesAsTheScripts() throws SQLException {
        ApplicationTables.create(database, "inbox");
        TestDatabase installed = databases.create(version);

        installed.apply(SqlScripts.bundled().withoutSlot());

        assertThat(database.query(DEFINITION)).isEqualTo(installed.query(DEFINITION));
        schema(database, "status").expect(0);
    }

    @Test
    @Tag("smoke")
    void theOwnerKeepsTheTableAndNoRoleJoinsAnother() throws Exception {
        assertThat(schema(database, "apply").expect(0).everything()).doesNotContain("REVOKE");
        schema(database, "apply").expect(0);

        database.runAs(OWNER, Events.INSERT + " RETURNING *");

        assertThat(database.insertsInSlot()).isEqualTo(1);
        assertThat(database.one(OWNER_OF_OUTBOX)).isEqualTo(OWNER);
        assertThat(database.query("SELECT 1 FROM pg_auth_members WHERE '" + OWNER + "'::regrole IN (roleid, member)"))
                .isEmpty();
        assertThatThrownBy(() -> database.runAs(OWNER, Events.insertWith("aggregate_id", "' '")))
                .hasMessageContaining("outbox_aggregate_id_not_blank");
        assertThat(doctor()).extracting(PrintedAdvice::code).noneMatch(code -> code.startsWith("TABLE_"));
    }

    @Test
    void ourOwnLoginsRetainAndRecoverIt() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "none");
        database.run("CREATE ROLE outbox_recovery LOGIN REPLICATION IN ROLE outbox_owner");
        database.runAs(OWNER, Upkeep.insertFrom(30), Events.INSERT);

        expire(upkeep);

        assertThat(database.query("SELECT id FROM outbox")).hasSize(1);
        assertThat(RecoveryReadinessIT.findings(database, "outbox_monitor", Map.of()))
                .isEmpty();
    }

    @Test
    void triggersThatTheOwnerDisabledAreReportedUntilTheScriptsRestoreThem() throws SQLException {
        database.apply();
        assertThat(database.one(DELETED)).isEqualTo("null");

        database.runAs(OWNER, "ALTER TABLE outbox DISABLE TRIGGER USER");
        database.run("SELECT outbox_look_at_deletions()");
        assertThat(database.one(DELETED)).contains("schema apply");

        schema(database, "apply").expect(0);
        assertThat(database.query("SELECT DISTINCT tgenabled FROM pg_trigger WHERE tgrelid = 'outbox'::regclass"))
                .containsExactly("A");
    }

    @Test
    void rowsThatPrecedeTheSlotAreRefused() throws SQLException {
        database.runAs(OWNER, Events.INSERT);

        assertThat(schema(database, "apply").expect(1).errors()).contains("existing_rows");

        assertThat(database.query("SELECT slot_name FROM pg_replication_slots")).isEmpty();
    }

    @Test
    void anInstallerWithoutTheOwnersPrivilegesIsShownTheGrant() throws SQLException {
        database.apply(SqlScripts.bundled().only("10_roles.sql"));
        database.run(
                "CREATE ROLE installer LOGIN REPLICATION IN ROLE outbox_owner",
                "ALTER DATABASE " + database.name() + " OWNER TO installer");

        try (Connection installer = database.connect("installer")) {
            obey(catchThrowable(() -> SqlScripts.bundled().applyTo(installer)));
            SqlScripts.bundled().applyTo(installer);
        }

        assertThat(database.one(OWNER_OF_OUTBOX)).isEqualTo(OWNER);
    }

    @Test
    void theMoveToPartitionsAsksForOwnership() throws SQLException {
        SqlScripts prepare = SqlScripts.migrations().only("migrations/outbox_to_partitions_1_prepare.sql");
        database.apply();

        obey(catchThrowable(() -> database.apply(prepare)));
        database.apply(prepare);
        database.apply(SqlScripts.migrations().only("migrations/outbox_to_partitions_2_swap.sql"));

        database.runAs(OWNER, Events.INSERT + " RETURNING *");
        assertThat(database.insertsInSlot()).isEqualTo(1);
    }

    @Test
    void aPartitionedTableAsksForOwnership() throws SQLException {
        database.runAs(
                OWNER,
                "ALTER TABLE outbox RENAME TO plain",
                "CREATE TABLE outbox (LIKE plain INCLUDING DEFAULTS, PRIMARY KEY (id, created_at)) PARTITION BY RANGE (created_at)",
                "CREATE TABLE outbox_all PARTITION OF outbox DEFAULT");

        obey(catchThrowable(database::apply));
        database.apply();

        database.runAs(OWNER, Events.INSERT);
        assertThat(database.insertsInSlot()).isEqualTo(1);
        assertThat(database.one(DELETED)).doesNotContain("triggers are missing");
    }

    @Test
    void theRelayNumbersItsRowsAtCommit() throws SQLException {
        schema(database, "apply", "--set=polling=on").expect(0);
        schema(database, "apply").expect(0);

        database.runAs(OWNER, Events.INSERT);

        assertThat(database.queryAs("outbox_relay", "UPDATE outbox SET published_at = now() RETURNING seq"))
                .containsExactly("2");
        assertThat(database.one(OWNER_OF_OUTBOX)).isEqualTo(OWNER);
    }

    @Test
    void retentionWorksUnderRowSecurityAfterTheDoctorsStatements() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "none");
        database.runAs(OWNER, Upkeep.insertFrom(30), "ALTER TABLE outbox ENABLE ROW LEVEL SECURITY");

        for (PrintedAdvice advice : doctor()) {
            if (advice.code().equals("TABLE_ROW_SECURITY")) {
                database.run(advice.statements());
            }
        }
        expire(upkeep);

        assertThat(database.query("SELECT id FROM outbox")).isEmpty();
        assertThat(doctor()).extracting(PrintedAdvice::code).doesNotContain("TABLE_ROW_SECURITY");
    }

    @Test
    void onlyAGranteeThatIsNoWriterIsReported() throws Exception {
        database.run("CREATE ROLE shop", "GRANT SELECT, INSERT ON outbox TO shop");
        assertThat(database.install(SqlScripts.bundled())).contains("REVOKE ALL ON public.outbox FROM shop");
        assertThat(doctor()).extracting(PrintedAdvice::code).contains("TABLE_GRANTEES");

        database.run("GRANT outbox_writer TO shop");

        assertThat(database.install(SqlScripts.bundled())).doesNotContain("REVOKE");
        assertThat(doctor()).extracting(PrintedAdvice::code).doesNotContain("TABLE_GRANTEES");
    }

    @Test
    void removalLeavesBothTablesAsTheMigrationsCreatedThem() throws SQLException {
        ApplicationTables.create(database, "inbox");
        List<String> before = database.query(DEFINITION);
        schema(database, "apply").expect(0);
        assertThat(database.insertsInSlot()).isZero();

        schema(database, "remove", "--yes").expect(0);

        database.runAs(OWNER, Events.INSERT, "DELETE FROM outbox");
        assertThat(database.query(DEFINITION)).isEqualTo(before);
        assertThat(database.one(OWNER_OF_OUTBOX)).isEqualTo(OWNER);
        assertThat(database.query("SELECT rolname FROM pg_roles WHERE rolname ~ 'box_'"))
                .isEmpty();
    }

    @Test
    void removalKeepsAnEmptyInboxThatAConsumerWasGranted() throws SQLException {
        schema(database, "apply").expect(0);
        schema(database, "apply", "--only=inbox").expect(0);
        database.run("GRANT SELECT, INSERT, UPDATE, DELETE ON inbox, inbox_message, inbox_offset TO " + OWNER);

        schema(database, "remove", "--yes").expect(0);

        database.runAs(OWNER, "INSERT INTO inbox VALUES ('billing', '1')");
    }

    private static void expire(Upkeep upkeep) throws Exception {
        upkeep.round();
        upkeep.confirmAll();
        upkeep.round();
    }

    /** Runs the statements of a refusal, which begin with a GRANT. */
    private void obey(Throwable refusal) throws SQLException {
        assertThat(refusal).hasMessageContaining("GRANT");
        String message = String.valueOf(refusal.getMessage());
        database.run(message.substring(message.indexOf("GRANT"), message.lastIndexOf(';')));
    }

    private List<PrintedAdvice> doctor() throws IOException {
        Map<String, String> connector = ConnectorVariant.shipped("minimal/outbox-connector.json");
        connector.put("database.dbname", database.name());
        Path file = Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(connector));
        return PrintedAdvice.in(Outboxctl.run(
                        Map.of("JDBC_URL", database.url("postgres")),
                        "doctor",
                        "--output=json",
                        "--connector-config=" + file)
                .json());
    }
}
