package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.PublicationGuard;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.operations.recovery.RecoveryReadiness;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code doctor} names what would stop an unattended recovery, with the monitor's login and while the slot is intact. */
@Tag("full")
public class RecoveryReadinessIT extends EachPostgresVersion {

    private static final Map<String, String> ROWS_KEPT = Map.of("recovery.rows.kept", "true");
    private static final String LOGIN = "CREATE ROLE outbox_recovery LOGIN REPLICATION IN ROLE outbox_owner";

    @Test
    void thePrintedStatementsGiveALoginThatLacksNothing() throws SQLException {
        database.apply();
        applyLoginFix();

        database.run(
                "ALTER ROLE outbox_recovery NOREPLICATION CONNECTION LIMIT 1 VALID UNTIL '2020-01-01'",
                "REVOKE outbox_owner FROM outbox_recovery");
        applyLoginFix();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CREATE ROLE purger; GRANT DELETE ON outbox TO purger | SET ROLE purger; DELETE FROM outbox; RESET ROLE
            CREATE ROLE purger IN ROLE pg_write_all_data         | SET ROLE purger; DELETE FROM outbox; RESET ROLE
            CREATE ROLE purger; GRANT TRUNCATE ON outbox TO purger | SET ROLE purger; TRUNCATE outbox; RESET ROLE
            CREATE TABLE orders AS SELECT '7' AS id; ALTER TABLE orders ADD PRIMARY KEY (id); ALTER TABLE outbox ADD FOREIGN KEY (aggregate_id) REFERENCES orders ON DELETE CASCADE | DELETE FROM orders
            """)
    void aDeletionNeedsTheOperatorsStatementAndTheRightToDeleteDoesNot(String right, String deletion)
            throws SQLException {
        database.apply(SqlScripts.bundled().with("outbox.partition_by", "day"));
        database.run(LOGIN, Events.INSERT, right);
        assertThat(findings(Map.of())).isEmpty();

        database.run(deletion);

        assertThat(findings(Map.of())).extracting(Problem::code).containsExactly("RECOVERY_NEEDS_OPERATOR");
        assertThat(findings(ROWS_KEPT)).isEmpty();
    }

    @Test
    void theStatementCoversAnOwnTableAndNoOtherLoss() throws SQLException {
        database.apply(SqlScripts.bundled().only("10_roles.sql", "15_event_rules.sql"));
        database.run(
                LOGIN,
                "CREATE TABLE outbox (id serial PRIMARY KEY, aggregate_type text, aggregate_id text, payload text)",
                "ALTER TABLE outbox OWNER TO outbox_owner",
                "CREATE TABLE orders (id int)",
                "CREATE PUBLICATION outbox FOR TABLE outbox, orders");
        Map<String, String> settings = new HashMap<>(Map.of("recovery.writers.lock", "true"));

        assertThat(findings(settings)).singleElement().asString().contains("recovery.rows.kept");
        settings.putAll(ROWS_KEPT);
        assertThat(findings(settings)).isEmpty();
        settings.put("table.include.list", "public.outbox,public.orders");
        assertThat(findings(settings))
                .singleElement()
                .asString()
                .contains("[RECOVERY_NEEDS_OPERATOR]", "public.orders");
    }

    @Test
    void snapshotsDebeziumsClassAndAnUnregisteredSlotAreNamed() throws SQLException {
        database.apply();
        database.run(LOGIN);

        assertThat(findings(Map.of("snapshot.mode", "when_needed")))
                .extracting(Problem::code)
                .containsExactly("RECOVERY_NEEDS_OPERATOR");
        assertThat(findings(Map.of("connector.class", "io.debezium.connector.postgresql.PostgresConnector")))
                .extracting(Problem::code)
                .containsExactly("RECOVERY_NEEDS_OPERATOR", "RECOVERY_REINSERTS");
        database.run("DELETE FROM outbox_slot");
        assertThat(findings(ROWS_KEPT)).extracting(Problem::code).containsExactly("RECOVERY_NEEDS_OPERATOR");
    }

    @Test
    void onlyATableWhosePartitionsArePublishedIsReinsertedForThat() throws SQLException {
        database.apply();
        database.run(LOGIN);

        database.run(PublicationGuard.anyway("ALTER PUBLICATION outbox DROP TABLE outbox"));
        assertThat(findings(Map.of())).extracting(Problem::code).doesNotContain("RECOVERY_REINSERTS");

        database.run("CREATE TABLE plain (LIKE outbox, PRIMARY KEY (id))");
        assertThat(findingsOf("public.plain"))
                .extracting(Problem::code)
                .contains("RECOVERY_NEEDS_OPERATOR")
                .doesNotContain("RECOVERY_REINSERTS");

        database.run("""
                CREATE TABLE parted (LIKE outbox, PRIMARY KEY (id)) PARTITION BY HASH (id);
                CREATE TABLE part PARTITION OF parted FOR VALUES WITH (MODULUS 1, REMAINDER 0)""");
        assertThat(findingsOf("public.parted")).extracting(Problem::code).doesNotContain("RECOVERY_REINSERTS");
        database.run("ALTER PUBLICATION outbox ADD TABLE parted");
        assertThat(findingsOf("public.parted")).extracting(Problem::code).doesNotContain("RECOVERY_REINSERTS");
        database.run("ALTER PUBLICATION outbox SET (publish_via_partition_root = false)");
        assertThat(findingsOf("public.parted")).extracting(Problem::code).contains("RECOVERY_REINSERTS");
    }

    private List<Problem> findingsOf(String table) throws SQLException {
        return findings(Map.of("table.include.list", table, "transforms.outbox.table.include.list", table));
    }

    private void applyLoginFix() throws SQLException {
        List<Problem> findings = findings(Map.of());
        assertThat(findings).extracting(Problem::code).containsExactly("RECOVERY_LOGIN");

        database.run(findings.get(0).fix());

        assertThat(findings(Map.of())).isEmpty();
    }

    private List<Problem> findings(Map<String, String> overrides) throws SQLException {
        return findings(database, "outbox_monitor", overrides);
    }

    public static List<Problem> findings(TestDatabase database, String login, Map<String, String> overrides)
            throws SQLException {
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
        settings.putAll(overrides);
        try (Connection connection = database.connect(login)) {
            Sql.execute(connection, "SET default_transaction_read_only = on");
            return new RecoveryReadiness(connection, Pipeline.of(settings)).findings();
        }
    }
}
