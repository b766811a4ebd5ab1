package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.sql.schema.SchemaCommands.leftovers;
import static io.outboxcdc.it.sql.schema.SchemaCommands.schema;
import static org.assertj.core.api.Assertions.assertThat;

/** Installs on servers that imitate the restrictions of managed services. */
@Tag("full")
class ManagedServiceIT extends EachPostgresVersion {

    /** On Amazon RDS, a role replaces the attribute REPLICATION. */
    @Test
    void theServicesAdministratorNeedsNoSuperuser(@TempDir Path folder) throws Exception {
        database.run(
                "CREATE ROLE rds_replication",
                "CREATE ROLE shop_app LOGIN",
                // An unmodified server still needs the attribute to create the slot.
                "CREATE ROLE admin LOGIN CREATEROLE REPLICATION",
                "GRANT rds_replication, pg_monitor TO admin" + (version.isAtLeast(16) ? " WITH ADMIN OPTION" : ""),
                "ALTER DATABASE " + database.name() + " OWNER TO admin");
        List<String> steps = DocumentedBlocks.in("README.md", "Install the plugin on your Kafka Connect", "sh");
        String login = "postgresql://localhost:5432/shop PGUSER=postgres";
        assertThat(steps.get(1)).contains(login);

        Shell.run(
                steps.get(1).replace(login, "\"$ADMIN_URL\"") + steps.get(2).replace("private", folder.toString()),
                Map.of("ADMIN_URL", database.url("admin")));

        database.runAs("shop_app", Events.INSERT);
        database.runAs("outbox_maintenance", "CALL outbox_maintain()");
        assertThat(database.insertsInSlot()).isOne();
        assertThat(database.query("SELECT rolname FROM pg_authid WHERE rolpassword IS NOT NULL"
                        + " AND pg_has_role(oid, 'rds_replication', 'MEMBER')"))
                .containsExactlyInAnyOrder("outbox_cdc", "outbox_recovery");
    }

    /** Azure's administrator creates roles, but has no REPLICATION until it gives that to itself. */
    @Test
    void anAdministratorWithoutReplicationIsToldBeforeAnyChange() throws Exception {
        database.run(
                "CREATE ROLE admin LOGIN CREATEROLE",
                "GRANT pg_monitor TO admin WITH ADMIN OPTION",
                // On an unmodified server, that administrator could not create this role.
                "CREATE ROLE outbox_cdc LOGIN REPLICATION",
                "ALTER DATABASE " + database.name() + " OWNER TO admin");
        Map<String, String> environment = Map.of("JDBC_URL", database.url("admin"));

        String refusal = schema(environment, "apply").expect(1).errors();
        assertThat(leftovers(database)).containsExactly("outbox_cdc");

        database.run(refusal.lines().filter(line -> line.startsWith("ALTER ")).toArray(String[]::new));
        schema(environment, "apply").expect(0);
    }

    @Test
    void aServerThatRefusesHashedPasswordsIsLeftUnchangedUnlessItIsNeon() throws Exception {
        try (HashRefusingProxy proxy = new HashRefusingProxy(database.port())) {
            Map<String, String> environment = Map.of(
                    "JDBC_URL",
                    "postgresql://postgres@127.0.0.1:" + proxy.port() + "/" + database.name(),
                    "OUTBOX_DB_PASSWORD",
                    "it's a secret");

            schema(environment, "apply", "--set-passwords").expect(1);
            assertThat(leftovers(database)).isEmpty();

            database.run("CREATE ROLE neon_superuser");
            schema(environment, "apply", "--set-passwords").expect(0);

            assertThat(database.query("SELECT rolname FROM pg_authid WHERE rolpassword IS NOT NULL"))
                    .containsExactly("outbox_cdc");
            // This is refused if the role has another password.
            schema(environment, "apply", "--set-passwords").expect(0);
        }
    }
}
