package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** The README's database step on a server that imitates Amazon RDS, where a role replaces the attribute REPLICATION. */
@Tag("ci")
class ManagedServiceIT extends EachPostgresVersion {
    @Test
    void theServicesAdministratorNeedsNoSuperuser() throws Exception {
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
                steps.get(1).replace(login, "\"$ADMIN_URL\"") + steps.get(3),
                Map.of("ADMIN_URL", database.url("admin")));

        database.runAs("shop_app", Events.INSERT);
        database.runAs("outbox_maintenance", "CALL outbox_maintain()");
        assertThat(database.insertsInSlot()).isOne();
        assertThat(database.query("SELECT rolname FROM pg_authid WHERE rolpassword IS NOT NULL"
                        + " AND pg_has_role(oid, 'rds_replication', 'MEMBER')"))
                .containsExactlyInAnyOrder("outbox_cdc", "outbox_recovery");
    }
}
