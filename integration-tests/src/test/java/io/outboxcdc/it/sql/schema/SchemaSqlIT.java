package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.sql.schema.SchemaCommands.leftovers;
import static io.outboxcdc.it.sql.schema.SchemaCommands.schema;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The output of {@code schema sql} installs and upgrades a pipeline under Flyway and psql. */
@Tag("full")
class SchemaSqlIT extends EachPostgresVersion {

    private static final String WRITERS_PRIVILEGES = """
            SELECT 1 FROM pg_class WHERE oid >= 16384 AND has_table_privilege('billing_outbox_writer', oid, 'INSERT')
            UNION ALL SELECT 1 FROM pg_proc WHERE proname = 'events_emit'""";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path folder;

    @Test
    void flywayInstallsWhatTheCommandWouldAndNobodyWritesBeforeTheSlot() throws Exception {
        String options = "--name=billing --table=billing.events --set=table_free=on --set=max_record_bytes=5000";
        write("R__outbox.sql", options);

        flyway().load().migrate();
        assertThat(database.query(WRITERS_PRIVILEGES)).isEmpty();
        schema(database, "status").expect(3);

        write("R__outbox_slot.sql", options + " --only=slot");
        flyway().load().migrate();

        assertThat(schema(database, "status").expect(0).at("/settings")).contains("5000");
        assertThat(database.query(WRITERS_PRIVILEGES)).hasSize(2);
        assertThat(database.query("SELECT slot_name FROM events_cdc_billing.events_slot"))
                .containsExactly("billing_outbox");
        List<String> installed = leftovers(database);
        schema(database, "apply").expect(0);
        assertThat(leftovers(database)).isEqualTo(installed);
    }

    @Test
    void anEventThatTheTablesOwnerWritesBeforeTheSlotIsNoticed() throws Exception {
        Files.copy(TestHome.path().resolve("sql/application/outbox.sql"), folder.resolve("V1__outbox.sql"));
        write("R__outbox.sql", "");
        flyway().load().migrate();
        database.run(Events.INSERT);

        write("R__outbox_slot.sql", "--only=slot");
        assertThatThrownBy(flyway().load()::migrate).hasMessageContaining("existing_rows");
        assertThat(database.query("TABLE pg_replication_slots")).isEmpty();

        write("R__outbox_slot.sql", "--only=slot --set=existing_rows=publish");
        flyway().load().migrate();
        assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("t");
    }

    @Test
    void aFailureAtTheEndOfTheFileChangesNothing() throws Exception {
        write("R__outbox.sql", "--set=replication=off --set=server_offsets=maybe");

        assertThatThrownBy(flyway().load()::migrate).isInstanceOf(FlywayException.class);

        assertThat(leftovers(database)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--set=polling=on", "--set=replication=off", "--only=inbox"})
    void withoutASlotOneFileSuffices(String option) throws Exception {
        write("R__outbox.sql", option);

        flyway().load().migrate();

        schema(database, "status").expect(0);
        assertThat(database.query("TABLE pg_replication_slots")).isEmpty();
    }

    @Test
    void anInstallationOfTheLastReleaseUpgradesWithoutARepair() throws Exception {
        SchemaUpgradeIT.released("0.12.0").writeTo(folder);
        Flyway flyway =
                flyway().sqlMigrationPrefix("").sqlMigrationSeparator("_").load();
        flyway.migrate();
        database.run(Events.INSERT);
        schema(database, "status").expect(3);

        write("R__outbox.sql", "");
        write("R__inbox.sql", "--only=inbox");
        assertThat(flyway().sqlMigrationPrefix("")
                        .sqlMigrationSeparator("_")
                        .load()
                        .migrate()
                        .migrationsExecuted)
                .isEqualTo(2);

        schema(database, "status").expect(0);
        database.run("SET ROLE outbox_writer", Events.INSERT, "RESET ROLE");
        assertThat(database.insertsInSlot()).isEqualTo(2);
    }

    @Test
    @RequiresProgram("psql")
    void thePagesCommandsCanBeRepeated() throws Exception {
        String commands =
                DocumentedBlocks.in("sql/README.md", "Apply the scripts", "sh").get(0);
        String psql = DocumentedBlocks.in("sql/README.md", "psql", "sh").get(0);
        Map<String, String> environment =
                Map.of("DATABASE_URL", "postgresql://postgres@127.0.0.1:" + database.port() + "/" + database.name());

        Shell.run("cd " + folder + "; PATH=" + TestHome.path() + ":$PATH\n" + commands + psql + psql, environment);

        schema(database, "status").expect(0);
        database.run("SET ROLE outbox_writer", Events.INSERT, "RESET ROLE");
        assertThat(database.insertsInSlot()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--only=slots", "--set=pyload_type=text", "--name=a;b", "--only=slot --set=polling=on"})
    void aMistakePrintsNoSql(String options) {
        assertThat(Outboxctl.run(Map.of(), ("schema sql " + options).split(" "))
                        .expect(2)
                        .output())
                .isEmpty();
    }

    private FluentConfiguration flyway() {
        return Flyway.configure()
                .dataSource(database.url("postgres"), "postgres", "")
                .locations("filesystem:" + folder);
    }

    private void write(String file, String options) throws IOException {
        Files.writeString(
                folder.resolve(file),
                Outboxctl.run(Map.of(), ("schema sql " + options).split(" "))
                        .expect(0)
                        .output());
    }
}
