package io.outboxcdc.it.sql.inbox;

import io.outboxcdc.client.inbox.Inbox;
import io.outboxcdc.client.inbox.InboxReceiver;
import io.outboxcdc.client.inbox.RetryPolicy;
import io.outboxcdc.it.fixture.DocumentedSql;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.ApplicationTables;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.sql.SqlScripts;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

import static io.outboxcdc.it.sql.fixture.ApplicationTables.OWNER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** An inbox that belongs to the consumer's own role, beside any other database of the server. */
@Tag("full")
class InboxWithoutRolesIT extends EachPostgresVersion {
    private static final SqlScripts SCRIPT =
            SqlScripts.bundled().only("70_inbox.sql").with("outbox.shared_roles", "off");

    private static final String OUR_ROLES = "SELECT rolname FROM pg_roles WHERE rolname ~ 'inbox'";

    @Test
    void theMigrationServesItsOwnerAndTheScriptLeavesItAlone() throws Exception {
        ApplicationTables.create(database, "inbox");
        assertServes(OWNER);

        assertThat(database.install(SCRIPT)).doesNotContain("REVOKE");

        assertServes(OWNER);
        assertThat(database.query(OUR_ROLES)).isEmpty();
    }

    @Test
    void theManualsGrantServesAnotherRole() throws Exception {
        ApplicationTables.create(database, "inbox");

        database.run(DocumentedSql.of("how-to/use-the-inbox.md", "Set up").get(0));

        assertServes("billing");
    }

    @Test
    void anOwnerThatCannotCreateRolesAppliesTheScript() throws Exception {
        ApplicationTables.giveToOwner(database);

        try (Connection owner = database.connect(OWNER)) {
            SCRIPT.applyTo(owner);
        }

        assertServes(OWNER);
        assertThat(database.query(OUR_ROLES)).isEmpty();
    }

    @Test
    void theRolesOfAnotherDatabasesInboxGainNothingHere() throws Exception {
        TestDatabase producer = databases.create(version);
        producer.install(SCRIPT);
        database.run("CREATE ROLE billing LOGIN");

        String notices = database.install(SCRIPT);
        database.run(notices.substring(notices.indexOf("GRANT"), notices.indexOf(" TO ")) + " TO billing");
        database.install(SCRIPT);

        assertServes("billing");
        assertThat(database.query("SELECT rolname FROM pg_roles WHERE rolname ~ 'inbox'"
                        + " AND has_any_column_privilege(oid, 'inbox_message', 'SELECT')"))
                .isEmpty();
    }

    /** Parks a message, and discards it with the command. */
    private void assertServes(String role) throws SQLException {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(database.url(role));
        ConsumerRecord<byte[], byte[]> record = new ConsumerRecord<>("orders", 0, 0, new byte[1], new byte[0]);
        record.headers().add("id", database.one("SELECT gen_random_uuid()").getBytes(UTF_8));
        Map<String, String> environment = Map.of("JDBC_URL", database.url(role));

        InboxReceiver.of(source, Inbox.of("billing"), RetryPolicy.forever().parkAfter(1), (_, _) -> {
                    throw new IllegalStateException("broken");
                })
                .receive(record);

        Outboxctl.run(environment, "inbox", "list").expect(3);
        Outboxctl.run(environment, "inbox", "discard", "--all", "--yes").expect(0);
        assertThat(database.query("SELECT seq FROM inbox_message")).isEmpty();
    }
}
