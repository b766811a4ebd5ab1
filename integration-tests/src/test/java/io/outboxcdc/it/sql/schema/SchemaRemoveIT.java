package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.sql.schema.SchemaCommands.leftovers;
import static io.outboxcdc.it.sql.schema.SchemaCommands.schema;
import static org.assertj.core.api.Assertions.assertThat;

/** {@code schema remove} leaves only the outbox, and what others use. */
@Tag("full")
class SchemaRemoveIT extends EachPostgresVersion {

    @Test
    void aNamedPipelineLeavesOnlyItsTableOnceItsEventsAreDelivered() throws Exception {
        database.apply(SchemaUpgradeIT.released("0.12.0").named(PipelineNames.of("billing")));
        Map<String, String> environment = Map.of(
                "JDBC_URL", database.url("postgres"),
                "OUTBOX_BILLING_MAINTENANCE_PASSWORD", "secret",
                "OUTBOX_BILLING_RECOVERY_PASSWORD", "secret");
        schema(environment, "apply", "--set-passwords").expect(0);
        database.run(Events.INSERT);
        List<String> installed = leftovers(database);

        assertThat(schema(database, "remove", "--name=billing", "--yes")
                        .expect(1)
                        .errors())
                .contains("--accept-loss");
        schema(database, "remove", "--name=biling", "--table=typo", "--yes").expect(1);
        schema(database, "remove", "--name=biling", "--yes", "--accept-loss").expect(1);
        schema(database, "remove", "--name=billing", "--accept-loss").expect(2);
        schema(database, "remove", "--name=billing", "--accept-loss", "--dry-run")
                .expect(0);
        assertThat(leftovers(database)).isEqualTo(installed);

        database.run("SELECT pg_replication_slot_advance('billing_outbox', pg_current_wal_lsn())");
        schema(database, "remove", "--name=billing", "--yes").expect(0);

        assertThat(leftovers(database)).containsExactly("outbox");
        assertThat(database.query("SELECT id FROM outbox")).hasSize(1);
        schema(database, "apply", "--name=billing", "--set=existing_rows=delivered")
                .expect(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO inbox VALUES ('mail', 'm1')",
                "CREATE ROLE mailer IN ROLE inbox_consumer",
                "CREATE VIEW mine AS TABLE inbox"
            })
    void anInboxInUseRemains(String use) throws Exception {
        database.apply(SchemaUpgradeIT.released("0.12.0"));
        schema(database, "apply").expect(0);
        database.run(use);

        schema(database, "remove", "--yes").expect(0);

        assertThat(leftovers(database))
                .contains("inbox", "inbox_message", "inbox_consumer")
                .noneMatch(name -> name.startsWith("outbox_"));
    }

    @Test
    void anAdoptedOutboxKeepsItsOwnerAndLosesOurPrivileges() throws Exception {
        database.run("CREATE ROLE app", "GRANT CREATE ON SCHEMA public TO app", "SET ROLE app");
        database.run(Files.readString(TestDatabase.SCRIPTS.resolve("application/outbox.sql")), "RESET ROLE");
        schema(database, "apply").expect(0);

        schema(database, "remove", "--yes").expect(0);

        assertThat(leftovers(database)).containsExactly("outbox");
        assertThat(database.one("SELECT tableowner FROM pg_tables WHERE tablename = 'outbox'"))
                .isEqualTo("app");
        database.run("SET ROLE app", Events.INSERT, "RESET ROLE");
    }

    @Test
    void sharedRolesGoWithTheLastDatabase() throws SQLException {
        TestDatabase other = databases.create(version);
        schema(database, "apply").expect(0);
        schema(other, "apply", "--set=slot_name=second").expect(0);

        schema(other, "remove", "--yes").expect(0);
        database.run("SET ROLE outbox_writer", Events.INSERT, "RESET ROLE");
        assertThat(database.insertsInSlot()).isOne();
        schema(database, "remove", "--yes", "--accept-loss").expect(0);

        assertThat(leftovers(database)).containsExactly("outbox");
        assertThat(leftovers(other)).containsExactly("outbox");
    }

    @Test
    void anInstallerWhoIsNoSuperuserRemovesWhatItInstalled() throws SQLException {
        database.run(
                "CREATE ROLE rds_replication",
                "CREATE ROLE admin LOGIN CREATEROLE REPLICATION",
                "GRANT rds_replication, pg_monitor TO admin WITH ADMIN OPTION",
                "ALTER DATABASE " + database.name() + " OWNER TO admin");
        Map<String, String> admin = Map.of("JDBC_URL", database.url("admin"));
        schema(admin, "apply").expect(0);

        schema(admin, "remove", "--yes").expect(0);

        assertThat(leftovers(database)).containsExactly("outbox");
    }

    @Test
    void theRolesThatTheScriptHasLeftAreDropped() throws SQLException {
        schema(database, "apply").expect(0);
        database.install(SqlScripts.migrations().only("migrations/uninstall.sql"));

        schema(database, "remove", "--yes").expect(0);

        assertThat(leftovers(database)).containsExactly("outbox");
    }
}
