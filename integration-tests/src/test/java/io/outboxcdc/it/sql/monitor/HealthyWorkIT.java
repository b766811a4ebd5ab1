package io.outboxcdc.it.sql.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.ServerDoctor;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.slot.InactiveSlots;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.PGConnection;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Far from any limit, ordinary work neither pages nor gets advice that would break it. The opposite of {@link WalCausesIT}. */
@Tag("full")
class HealthyWorkIT {

    private static final String REPLICAS = "SYNCHRONOUS_.*|LONG_QUERY_ON_STANDBY";

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = REPLICAS)
    void healthyWorkNeitherPagesNorIsOfferedADrop(HealthyWork work) throws Exception {
        assertLeftAlone(work, PostgresVersion.PG18);
    }

    @ParameterizedTest
    @EnumSource(names = {"TABLE_COPY", "INDEX_BUILD"})
    void workThatRetainsWalIsLeftAloneOnTheOldestServer(HealthyWork work) throws Exception {
        assertLeftAlone(work, PostgresVersion.PG14);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = REPLICAS)
    void aReplicaThatWorksAsConfiguredRaisesNoAlertAndNoFinding(HealthyWork work) throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG18)) {
            work.begin(incident);
            incident.repeat(() -> incident.primary.one(
                    "INSERT INTO events SELECT coalesce(max(id), 0) + 1 FROM events RETURNING id"));
            incident.awaitRow("events WHERE id > 1");
            incident.watch();

            List<String> causes = new ArrayList<>();
            Set<Long> samples = new HashSet<>();
            await().atMost(SOON).until(() -> {
                JsonNode detail = TestMonitors.detail(incident.monitor.url());
                assertThat(detail.path("alerts")).isEmpty();
                causes.addAll(detail.findValuesAsText("cause"));
                samples.add(detail.path("time").asLong());
                return samples.size() > 5;
            });
            assertThat(causes).anyMatch(cause -> cause.contains(work.named));
            assertThat(ServerDoctor.findings(incident.url("dba")))
                    .containsKey("SLOT_MISSING")
                    .doesNotContainKeys("synchronous_standby_names", "SLOT_BLOCKS_VACUUM");
        }
    }

    @Test
    void confirmedWalOfAnIdleServerRaisesNoRetentionAlert() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG18)) {
            incident.set("autovacuum", "off");
            // It would log a restart point at a random moment after the load.
            incident.own(() -> incident.signal("background writer", "CONT"));
            incident.signal("background writer", "STOP");
            incident.set("max_wal_size", "1GB");
            incident.createSlot();
            incident.primary.run(
                    "BEGIN",
                    "INSERT INTO events SELECT n, repeat('x', 1000) FROM generate_series(1, 20000) n",
                    "CHECKPOINT",
                    "COMMIT");
            incident.set("max_wal_size", "8MB");
            incident.connect(WalIncident.SLOT, WalIncident.Client.CONFIRMS);
            incident.ageWal();

            incident.watch();

            await().atMost(SOON).during(Duration.ofSeconds(2)).untilAsserted(() -> {
                JsonNode detail = TestMonitors.detail(incident.monitor.url());
                assertThat(detail.at("/wal/0/retained_bytes").asLong()).isGreaterThan(16 << 20);
                assertThat(detail.path("alerts").findValuesAsText("name")).isEmpty();
                assertThat(detail.toString()).doesNotContain("pg_drop_replication_slot");
            });
        }
    }

    @Test
    void aSlotInCreationNamesItsBlockerWhoseStatementSparesLaterTransactions() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG18);
                Connection blocker = incident.primary.connect();
                Statement statement = blocker.createStatement()) {
            statement.execute("BEGIN; INSERT INTO events VALUES (0)");
            incident.inBackground("SELECT pg_create_logical_replication_slot('new', 'pgoutput')");
            incident.awaitRow("pg_locks WHERE NOT granted");
            incident.writeEvents();
            incident.ageWal();
            incident.watch("state.writer.age=1s");

            String advice = incident.awaitAlert(
                    "OutboxRetainedMuch",
                    "being created",
                    "pid " + blocker.unwrap(PGConnection.class).getBackendPID(),
                    "user postgres",
                    "idle after INSERT",
                    "pg_terminate_backend");
            statement.execute("COMMIT; BEGIN; INSERT INTO events VALUES (-1)");
            incident.runStatementsOf(advice);

            assertThat(advice).doesNotContain("up to date", "pg_drop_replication_slot");
            assertThat(blocker.isValid(10)).isTrue();
        }
    }

    @Test
    void anAdministratorWithoutSuperuserCanFollowTheAdviceForAnAbandonedSlot() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG14)) {
            incident.primary.run("CREATE ROLE admin REPLICATION IN ROLE pg_signal_backend");
            WalCause.NEVER_CONFIRMS.begin.on(incident);
            incident.writeEvents();
            incident.ageWal();
            incident.watch();

            String advice = incident.awaitAlert("OutboxRetainedMuch", "pg_drop_replication_slot");
            incident.runStatementsOf("SELECT set_config('role', 'admin', false);\n" + advice);

            assertThat(incident.primary.one("SELECT count(*) FROM pg_replication_slots"))
                    .isEqualTo("0");
        }
    }

    private void assertLeftAlone(HealthyWork work, PostgresVersion version) throws Exception {
        try (WalIncident incident = new WalIncident(folder, version)) {
            incident.set("max_slot_wal_keep_size", "10GB");
            work.begin(incident);
            incident.writeEvents();
            incident.primary.run("CHECKPOINT");
            incident.awaitRow(
                    "pg_replication_slots WHERE slot_name = 'held' AND confirmed_flush_lsn >= pg_current_wal_flush_lsn()");
            incident.ageWal();
            if (work != HealthyWork.LOAD_THEN_QUIET) {
                incident.repeat(
                        () -> incident.primary.one("SELECT pg_logical_emit_message(true, 'load', repeat('x', 10000))"));
            }
            incident.watch("state.writer.age=1s", "state.held.by.transaction.size=1MB");

            List<String> causes = new ArrayList<>();
            Set<Long> samples = new HashSet<>();
            await().atMost(SOON).until(() -> {
                JsonNode detail = TestMonitors.detail(incident.monitor.url());
                assertThat(detail.path("alerts").findValuesAsText("severity"))
                        .as("%s", detail.path("alerts"))
                        .allMatch("warning"::equalsIgnoreCase);
                assertThat(detail.toString())
                        .doesNotContain("pg_drop_replication_slot", "pg_terminate_backend", HealthyWork.LITERAL);
                causes.addAll(detail.findValuesAsText("cause"));
                samples.add(detail.path("time").asLong());
                return samples.size() > 15;
            });
            assertThat(causes).anyMatch(cause -> cause.contains(work.named));
            DatabaseAddress address = TestMonitors.target("main", incident.url("dba"), "dba", List.of(), List.of())
                    .address();
            assertThat(InactiveSlots.read(address, List.of()).value()).hasValue(List.of());
        }
    }
}
