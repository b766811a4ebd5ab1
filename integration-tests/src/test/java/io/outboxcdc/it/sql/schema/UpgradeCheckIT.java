package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.pipeline.postgres.table.AuditReading;
import io.outboxcdc.relay.database.OutboxLayout;
import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.relay.hold.HoldChecks;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.UpgradeCheck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.it.sql.schema.SchemaCommands.schema;
import static org.assertj.core.api.Assertions.assertThat;

/** The relay, the audit and the repairs refuse a schema before 0.11.0, and no other. */
@Tag("full")
class UpgradeCheckIT extends EachPostgresVersion {

    private static final String CODE = "UPGRADE_REQUIRED";
    private static final String OWN_TABLE =
            "CREATE TABLE outbox (id uuid PRIMARY KEY, aggregate_type text, aggregate_id text, event_type text, payload text, headers text)";

    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.3.0", "0.4.0", "0.10.0"})
    void anOutdatedSchemaIsRefusedUntilItIsApplied(String release) throws Exception {
        database.install(SchemaUpgradeIT.released(release).with("outbox.polling", "on"));

        assertThat(relayProblems()).singleElement().asString().contains(CODE, "outboxctl schema apply");
        assertThat(auditObstacle()).contains(CODE);
        for (String command : List.of(
                "replay --since 1h --yes",
                "audit list",
                "slot recreate outbox --without-connector --replay-since 1h")) {
            assertThat(run(command).expect(1).text()).as(command).contains(CODE);
        }
        run("slot advance outbox --without-connector --to end").expect(0);

        schema(database, "apply").expect(0);

        assertAccepted();
    }

    @Test
    void theSchemaOfThePreviousReleaseIsAcceptedByAllButTheRelay() throws Exception {
        database.install(SchemaUpgradeIT.released("0.11.0").with("outbox.polling", "on"));

        assertThat(relayProblems()).singleElement().asString().contains(CODE, "0.13.0");
        assertThat(problems("postgres")).hasSize(1);
        assertThat(auditObstacle()).doesNotContain(CODE);
        run("slot recreate outbox --without-connector --replay-since 1h").expect(0);

        schema(database, "apply").expect(0);

        assertAccepted();
    }

    @Test
    void aRelayWithoutHoldTablesIsRefusedUntilItFollowsEitherAdvice() throws Exception {
        database.install(SqlScripts.bundled()
                .only("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "65_polling.sql")
                .with("outbox.polling", "on"));
        try (Connection connection = database.connect("outbox_relay")) {
            Statements sql = new Statements(connection, TableName.OUTBOX);
            OutboxLayout layout = OutboxLayout.read(connection, TableName.OUTBOX, List.of("id"), new ArrayList<>())
                    .orElseThrow();
            assertThat(HoldChecks.atStart(sql, layout, true).orElseThrow()).startsWith("HOLD_TABLES_MISSING");
            assertThat(HoldChecks.atStart(sql, layout, false)).isEmpty();

            schema(database, "apply").expect(0);

            assertThat(HoldChecks.atStart(sql, layout, true)).isEmpty();
        }
    }

    /** Otherwise the upgrade and the recovery would wait for each other. */
    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.4.0", "0.10.0"})
    void anUpgradeThatStopsAtALostSlotIsEnoughForARepair(String release) throws Exception {
        database.install(SchemaUpgradeIT.released(release).with("outbox.polling", "on"));
        database.run("SELECT pg_drop_replication_slot('outbox')");

        schema(database, "apply").expect(1);
        String recreate = "slot recreate outbox --without-connector --replay-since 1h";
        run(recreate + " --accept-loss --accept-reordering --confirm outbox --server "
                        + database.one("SELECT system_identifier FROM pg_control_system()"))
                .expect(0);
        schema(database, "apply").expect(0);

        assertAccepted();
    }

    @Test
    void anOwnTableIsAcceptedWithNoScriptsOrFew() throws Exception {
        database.run(OWN_TABLE, "CREATE TABLE outbox_slot (name text)", "CREATE TABLE outbox_shard (name text)");
        assertThat(problems("postgres")).isEmpty();

        database.run("DROP TABLE outbox_slot, outbox_shard");
        database.install(SchemaUpgradeIT.released("0.10.0").only("10_roles.sql", "15_event_rules.sql"));
        assertThat(problems("postgres")).isEmpty();

        database.install(SchemaUpgradeIT.released("0.11.0").only("15_event_rules.sql", "55_holds.sql", "57_audit.sql"));
        assertThat(problems("postgres")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.3.0", "0.10.0"})
    void theOutdatedHoldsOfAnOwnTableAreRefusedUntilTheyAreApplied(String release) throws Exception {
        database.run(OWN_TABLE);
        database.install(SchemaUpgradeIT.released(release).only("10_roles.sql", "15_event_rules.sql", "55_holds.sql"));
        assertThat(problems("postgres")).isNotEmpty();

        schema(database, "apply").expect(0);

        assertThat(problems("postgres")).isEmpty();
    }

    private void assertAccepted() throws SQLException {
        for (String role : List.of("postgres", "outbox_cdc", "outbox_monitor", "outbox_relay")) {
            assertThat(problems(role)).as(role).isEmpty();
        }
        assertThat(relayProblems()).isEmpty();
        assertThat(auditObstacle()).doesNotContain(CODE);
        run("slot recreate outbox --without-connector --replay-since 1h").expect(0);
    }

    private List<String> problems(String role) throws SQLException {
        List<String> problems = new ArrayList<>();
        try (Connection connection = database.connect(role)) {
            for (UpgradeCheck.Part part : UpgradeCheck.Part.values()) {
                UpgradeCheck.ofSchema(OutboxStore.open(connection, TableName.OUTBOX), part)
                        .ifPresent(problems::add);
            }
        }
        return problems;
    }

    private List<String> relayProblems() throws SQLException {
        List<String> problems = new ArrayList<>();
        try (Connection connection = database.connect("outbox_relay")) {
            Optional<OutboxLayout> layout = OutboxLayout.read(connection, TableName.OUTBOX, List.of("id"), problems);
            assertThat(layout.isPresent()).isEqualTo(problems.isEmpty());
        }
        return problems;
    }

    private String auditObstacle() throws SQLException {
        try (Connection connection = database.connect("outbox_monitor")) {
            return AuditReading.read(connection, List.of(TableName.parse("public.outbox")), "outbox")
                    .obstacle();
        }
    }

    private CommandResult run(String command) {
        return Outboxctl.run(Map.of("JDBC_URL", database.url("postgres")), command.split(" "));
    }
}
