package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.PrintedAdvice;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.it.sql.recovery.RecoveryReadinessIT;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The scripts start no pipeline that would skip existing rows, or replay events out of order, unless the user says why that is safe. */
@Tag("full")
class FirstSlotIT extends EachPostgresVersion {

    private static final String SLOTS = "SELECT slot_name FROM pg_replication_slots";
    private static final String TIMESTAMPS = "track_commit_timestamp";
    private static final Map<String, String> WITHOUT_TIMESTAMPS =
            Map.of("wal_level", "logical", TIMESTAMPS, "off", "outbox.writers_lock", "");

    @ParameterizedTest
    @ValueSource(strings = {"none", "day"})
    void rowsAreRefusedUntilTheUserStatesThatTheyWereDelivered(String partitions) throws SQLException {
        database.apply(SqlScripts.bundled().withoutSlot().with("outbox.partition_by", partitions));
        database.run(Events.INSERT);

        String refusal = apply("--set=replication=on").expect(1).errors();
        assertThat(refusal).contains("--set existing_rows=publish", "--set existing_rows=delivered");
        assertThat(database.query(SLOTS)).isEmpty();

        apply("--set=replication=on", "--set=existing_rows=delivered").expect(0);
        database.run(Events.INSERT);
        apply().expect(0);
        assertThat(database.insertsInSlot()).isOne();
        assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
        // The statement was about those rows only.
        apply("--set=slot_name=second").expect(1);
        assertThat(database.query(SLOTS)).containsExactly("outbox");
    }

    @Test
    void rowsThatAreToBePublishedSuspendRetention() throws SQLException {
        database.apply(SqlScripts.bundled().withoutSlot());
        database.run(Events.INSERT);

        apply("--set=replication=on", "--set=existing_rows=publish").expect(0);
        apply().expect(0);

        assertThat(database.one("SELECT outbox_slots_behind(registered_lsn) IS NOT NULL FROM outbox_slot"))
                .isEqualTo("t");
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "day"})
    void onlyLaterDeletionsAreALossOfTheRowsToBePublished(String partitions) throws SQLException {
        String mayLackEvents = "SELECT outbox_deleted_events('outbox', false) IS NOT NULL";
        database.apply(SqlScripts.bundled().withoutSlot().with("outbox.partition_by", partitions));
        database.run(Events.INSERT, "DELETE FROM outbox", Events.INSERT);

        apply("--set=replication=on", "--set=existing_rows=publish").expect(0);
        assertThat(database.one(mayLackEvents)).isEqualTo("f");

        database.run("DELETE FROM outbox");
        assertThat(database.one(mayLackEvents)).isEqualTo("t");
    }

    @Test
    void thereIsNothingToPublishInAnEmptyOutboxOrBesideAWorkingSlot() throws SQLException {
        apply("--set=existing_rows=publish").expect(0);
        database.run(Events.INSERT);
        apply("--set=existing_rows=publish").expect(0);

        assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
        assertThat(apply("--set=existing_rows=yes").expect(1).errors()).contains("outbox.existing_rows");
    }

    @Test
    void aRoleThatCannotReadTheOutboxIsRefusedToo() throws SQLException {
        database.apply(
                SqlScripts.bundled().only("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "30_publication.sql"));
        database.run(Events.INSERT);

        try (Connection cdc = database.connect("outbox_cdc")) {
            SqlScripts slot = SqlScripts.bundled().only("40_slot.sql");
            assertThatThrownBy(() -> slot.applyTo(cdc)).hasMessageContaining("outbox.existing_rows");
            assertThatThrownBy(
                            () -> slot.with("outbox.existing_rows", "publish").applyTo(cdc))
                    .hasMessageContaining("outbox_owner");
        }
        assertThat(database.query(SLOTS)).isEmpty();
    }

    @Test
    void theRelaysRowsDoNotPreventTheSlotOfItsSuccessor() throws SQLException {
        apply("--set=polling=on").expect(0);
        database.run(Events.INSERT, "CREATE PUBLICATION outbox");

        database.apply(SqlScripts.bundled().only("40_slot.sql"));

        assertThat(database.query(SLOTS)).containsExactly("outbox");
    }

    @Test
    void withoutCommitTimestampsANewPipelineNeedsWritersThatLock() throws SQLException {
        database = databases.create(version, WITHOUT_TIMESTAMPS);

        assertThat(apply().expect(1).errors()).contains(TIMESTAMPS, "--set writers_lock=on");
        assertThat(database.query(SLOTS)).isEmpty();

        apply("--set=writers_lock=on").expect(0);
        assertThat(apply().expect(0).text()).doesNotContain(TIMESTAMPS);
        assertThat(doctorsCodes()).doesNotContain("RECOVERY_ORDER");
    }

    @Test
    void anExistingPipelineIsToldAndUpgraded() throws Exception {
        database = databases.create(version, WITHOUT_TIMESTAMPS);
        database.apply(SchemaUpgradeIT.released("0.11.0"));

        assertThat(apply().expect(0).text()).contains(TIMESTAMPS);
        assertThat(doctorsCodes()).contains("RECOVERY_ORDER");

        // As in a manual recovery.
        database.run("SELECT pg_drop_replication_slot('outbox')", "DELETE FROM outbox_slot");
        database.apply(SqlScripts.bundled().only("40_slot.sql", "50_grants.sql"));
        apply("--set=writers_lock=on").expect(0);
        assertThat(doctorsCodes()).doesNotContain("RECOVERY_ORDER");
    }

    @Test
    void thePrintedStatementAndARestartLetTheInstallationProceed(@TempDir Path data) throws Exception {
        try (TestServer server = TestServer.start(version, data, WITHOUT_TIMESTAMPS, Map.of())) {
            String refusal = applyTo(server.address().jdbcUrl()).expect(1).errors();
            server.run(new PrintedAdvice(TIMESTAMPS, refusal).first("(ALTER SYSTEM [^,]+),"));
            assertThat(server.one("SELECT setting FROM pg_file_settings WHERE name = '" + TIMESTAMPS + "'"))
                    .isEqualTo("on");
        }
        try (TestServer server = TestServer.start(version, data)) {
            applyTo(server.address().jdbcUrl()).expect(0);
        }
    }

    private List<String> doctorsCodes() throws SQLException {
        return RecoveryReadinessIT.findings(database, "outbox_monitor", Map.of()).stream()
                .map(Problem::code)
                .toList();
    }

    private CommandResult apply(String... options) {
        return applyTo(database.url("postgres"), options);
    }

    private static CommandResult applyTo(String url, String... options) {
        return Outboxctl.run(Map.of("JDBC_URL", url), ("schema apply " + String.join(" ", options)).split(" "));
    }
}
