package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.sql.fixture.Databases;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Two teams have a database each on one server. The roles of one installation give nothing in the other database. */
@Tag("full")
class SharedRolesIT {

    private static final Map<String, String> SERVER =
            Map.of("wal_level", "logical", "synchronous_commit", "on", "outbox.shared_roles", "off");
    private static final String WRITE =
            "INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload) VALUES ('order', '1', 'Placed', '{}')";
    private static final String ROLES = """
            SELECT concat(rolname, rolpassword, ARRAY(SELECT member FROM pg_auth_members WHERE roleid = a.oid ORDER BY 1))
            FROM pg_authid a WHERE rolname ~ '^(out|in)box' ORDER BY 1""";

    @RegisterExtension
    final Databases databases = new Databases();

    private TestDatabase shop;
    private TestDatabase billing;

    @SuppressWarnings("NullAway.Init") // before each test
    SharedRolesIT() {}

    @BeforeEach
    void createDatabases() throws SQLException {
        shop = databases.create(PostgresVersion.PG18, SERVER);
        billing = databases.create(PostgresVersion.PG18, SERVER);
        for (TestDatabase database : List.of(shop, billing)) {
            database.run("REVOKE CONNECT ON DATABASE " + database.name() + " FROM PUBLIC");
        }
        shop.run("CREATE ROLE shop_app LOGIN", "CREATE ROLE billing_app LOGIN");
    }

    @Test
    void aSecondOutboxIsRefusedBeforeAnyChangeUntilItHasAName() throws Exception {
        apply(shop, "--writer shop_app --set-passwords").expect(0);
        List<String> roles = shop.query(ROLES);

        assertThat(apply(billing, "--writer billing_app --set-passwords --set slot_name=billing")
                        .expect(1)
                        .errors())
                .contains(shop.name(), "--name");
        assertThatThrownBy(billing::apply).hasMessageContaining("--name");
        assertThat(billing.query("SELECT 1 FROM pg_shdepend JOIN pg_database d ON d.oid = dbid"
                        + " WHERE datname = current_database()"))
                .isEmpty();

        apply(billing, "--name billing --writer billing_app --set-passwords").expect(0);
        assertThat(shop.query(ROLES)).isEqualTo(roles);
        assertIsolated(WRITE);
        apply(shop, "--writer shop_app --set-passwords").expect(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"scram-sha-256", "md5"})
    void aPasswordIsReplacedOnlyOnRequest(String encryption) throws Exception {
        shop.run("ALTER DATABASE " + shop.name() + " SET password_encryption = '" + encryption + "'");
        apply(shop, "--set-passwords").expect(0);
        List<String> roles = shop.query(ROLES);
        Map<String, String> other = Map.of("JDBC_URL", shop.url("postgres"), "OUTBOX_DB_PASSWORD", "other");

        assertThat(Outboxctl.run(other, "schema", "apply", "--set-passwords", "--writer=billing_app")
                        .expect(1)
                        .errors())
                .contains("outbox_cdc", "--replace-passwords");
        assertThat(shop.query(ROLES)).isEqualTo(roles);

        Map<String, String> more = new HashMap<>(other);
        more.putAll(Map.of("OUTBOX_DB_PASSWORD", shop.name(), "OUTBOX_MONITOR_PASSWORD", "its-first"));
        Outboxctl.run(more, "schema", "apply", "--set-passwords").expect(0);
        Outboxctl.run(other, "schema", "apply", "--replace-passwords").expect(0);
        Outboxctl.run(other, "schema", "apply", "--set-passwords").expect(0);
        apply(shop, "--set-passwords").expect(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--set payload_type=xml", "--set slot_name=taken"})
    void aRefusedInstallationLeavesNothingThatBlocksAnotherDatabase(String mistake) throws Exception {
        shop.run("SELECT pg_create_physical_replication_slot('taken')");

        apply(billing, mistake).expect(1);

        assertThat(shop.query(ROLES)).isEmpty();
        apply(shop, "").expect(0);
    }

    @Test
    void aSecondInboxGetsNoRolesOfTheFirst() throws Exception {
        apply(shop, "--only inbox").expect(0);

        assertThat(apply(billing, "--only inbox").expect(0).everything()).contains(shop.name(), "GRANT SELECT");

        shop.run("GRANT inbox_consumer TO shop_app");
        billing.run(
                "GRANT CONNECT ON DATABASE " + billing.name() + " TO billing_app",
                "GRANT SELECT, INSERT, UPDATE, DELETE ON inbox, inbox_message, inbox_offset TO billing_app");
        assertIsolated("DELETE FROM inbox_message");
    }

    @Test
    void aNamedInboxGetsRolesOfItsOwn() throws Exception {
        apply(shop, "--only inbox").expect(0);

        apply(billing, "--only inbox --name billing").expect(0);
        shop.run("GRANT inbox_consumer TO shop_app", "GRANT billing_inbox_consumer TO billing_app");
        assertIsolated("DELETE FROM inbox_message");
    }

    @Test
    void aProducerLeavesTheInboxToItsFirstConsumer() throws Exception {
        apply(shop, "--writer shop_app").expect(0);

        apply(billing, "--only inbox").expect(0);

        assertThat(shop.one("SELECT to_regclass('inbox')")).isEqualTo("null");
    }

    @Test
    void installationsThatShareRolesAreUpgradedAndSeparated() throws Exception {
        apply(shop, "--writer shop_app --set-passwords").expect(0);
        apply(billing, "--writer billing_app --set slot_name=second --set shared_roles=on")
                .expect(0);
        apply(shop, "--only inbox").expect(0);
        apply(billing, "--only inbox --set shared_roles=on").expect(0);
        shop.run("GRANT inbox_consumer TO shop_app, billing_app");
        billing.runAs("billing_app", WRITE, "INSERT INTO inbox VALUES ('mail', 'm1')");
        assertThat(apply(billing, "").expect(0).everything()).contains("own_roles.sql");
        assertThat(apply(billing, "--set-passwords").expect(1).errors()).contains("own_roles.sql");
        String password = "SELECT rolpassword FROM pg_authid WHERE rolname = 'outbox_cdc'";
        String before = shop.one(password);

        billing.run("SET outbox.new_name = 'billing'", "SET outbox.logins = 'billing_app'");
        billing.install(SqlScripts.migrations().only("migrations/own_roles.sql"));
        assertIsolated(WRITE);
        apply(billing, "--set-passwords").expect(0);

        assertIsolated(WRITE);
        assertIsolated("DELETE FROM inbox_message");
        assertThatThrownBy(() -> billing.connect("outbox_cdc")).hasMessageContaining("permission denied");
        assertThat(shop.one(password)).isEqualTo(before);
        assertThat(billing.queryAs("billing_app", "SELECT message_id FROM inbox"))
                .containsExactly("m1");
        assertThat(billing.query("SELECT slot_name FROM pg_replication_slots ORDER BY 1"))
                .containsExactly("outbox", "second");
        assertThat(billing.queryAs(
                        "billing_outbox_cdc",
                        "SELECT 1 FROM pg_logical_slot_peek_binary_changes('second', NULL, NULL, 'proto_version', '1',"
                                + " 'publication_names', 'outbox') WHERE get_byte(data, 0) = ascii('I')"))
                .hasSize(3);
        assertThat(apply(shop, "--set-passwords").expect(0).everything()).doesNotContain("own_roles.sql");
    }

    @Test
    @RequiresProgram("psql")
    void theAdministratorsScriptChangesNoRoleOfAnotherDatabase(@TempDir Path folder) throws Exception {
        Path files = folder.resolve("production");
        Outboxctl.run(Map.of(), "init", files.toString()).expect(0);
        String script =
                "yes $DATABASE | setsid -w psql -X -h localhost -p %s -U postgres -d $DATABASE -f %s 2>&1 || echo refused"
                        .formatted(shop.port(), files.resolve("dba.sql"));
        apply(shop, "").expect(0);
        assertThat(Shell.run(script, Map.of("DATABASE", shop.name()))).contains("OUTBOX_DB_PASSWORD");
        List<String> roles = shop.query(ROLES);

        assertThat(Shell.run(script, Map.of("DATABASE", billing.name()))).contains("--name", "refused");

        assertThat(shop.query(ROLES)).isEqualTo(roles);
    }

    private void assertIsolated(String statement) throws SQLException {
        shop.runAs("shop_app", statement);
        billing.runAs("billing_app", statement);
        assertThatThrownBy(() -> shop.connect("billing_app")).hasMessageContaining("permission denied");
        assertThatThrownBy(() -> billing.connect("shop_app")).hasMessageContaining("permission denied");
    }

    private static CommandResult apply(TestDatabase database, String options) {
        return Outboxctl.run(
                Map.of(
                        "JDBC_URL", database.url("postgres"),
                        "OUTBOX_DB_PASSWORD", database.name(),
                        "OUTBOX_BILLING_DB_PASSWORD", database.name()),
                ("schema apply " + options).split(" "));
    }
}
