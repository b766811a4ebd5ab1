package io.outboxcdc.it.sql.monitor;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.Sampler;
import io.outboxcdc.health.sample.Sources;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.service.ConfigurationFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** Given only a URL, the monitor stays quiet on a healthy server, and pages for a lost outbox slot. */
@Tag("full")
class EverySlotIT extends WatchedDatabase {

    @ParameterizedTest
    @ValueSource(strings = {"", "databases=main", "database.main.slots=*"})
    void slotsComeAndGoWithoutAnAlarm(String setting) throws Exception {
        create(Map.of());
        watch("dba", setting);
        awaitStates(Map.of());
        assertThat(alerts()).isEmpty();

        databases
                .create(PostgresVersion.PG18)
                .run("SELECT pg_create_logical_replication_slot('elsewhere', 'pgoutput')");
        database.run(
                "SELECT pg_create_physical_replication_slot('standby', true), pg_create_physical_replication_slot('unused'), pg_create_physical_replication_slot('backup', true, true)");
        awaitStates(Map.of("elsewhere", "INACTIVE", "standby", "INACTIVE", "unused", "OK", "backup", "OK"));

        database.run("SELECT pg_drop_replication_slot(name) FROM unnest('{standby,unused,backup}'::name[]) name");
        awaitStates(Map.of("elsewhere", "INACTIVE"));
        assertThat(alerts()).isEmpty();
    }

    @Test
    void aConfiguredSlotNeedsNoOutboxButMustExist() throws Exception {
        create(Map.of());
        database.run("CREATE PUBLICATION dbz_publication FOR ALL TABLES");
        createSlot("debezium");
        try (Connection client = read("debezium", "dbz_publication")) {
            watch("dba", "database.main.slots=debezium");
            awaitStates(Map.of("debezium", "OK"));
            assertThat(alerts()).isEmpty();
        }
        awaitStates(Map.of("debezium", "INACTIVE"));

        database.run("SELECT pg_drop_replication_slot('debezium')");

        awaitStates(Map.of("debezium", "MISSING"));
        assertThat(alerts()).containsExactly("OutboxSlotMissing");
    }

    @ParameterizedTest
    @CsvSource({"outbox_monitor, outbox", "outbox_monitor, orders", "dba, outbox"})
    void theSlotOfAnOutboxPagesEvenIfItWasNeverSeen(String user, String slot) throws Exception {
        create(Map.of());
        database.apply();
        database.run("SELECT pg_drop_replication_slot('outbox')", "UPDATE outbox_slot SET slot_name = '" + slot + "'");

        watch(user);

        awaitStates(Map.of(slot, "MISSING"));
        assertThat(alerts()).containsExactly("OutboxSlotMissing");
    }

    @Test
    void aBatchJobPagesOnlyForTheSlotThatNobodyReads() throws Exception {
        create(Map.of("wal_level", "logical", "synchronous_commit", "on", "max_slot_wal_keep_size", "512MB"));
        database.run("CREATE PUBLICATION everything FOR ALL TABLES");
        createSlot("abandoned");
        createSlot("debezium");
        try (Connection client = read("debezium", "everything")) {
            watch(
                    "dba",
                    "alert.OutboxSlotLostSoon.for=0s",
                    "alert.OutboxSlotLostInHours.for=0s",
                    "action.heartbeat.size=1MB");
            Set<String> alerted = new HashSet<>();
            for (int sample = 0; sample < 20; sample++) {
                writeMegabytes(1);
                awaitSample();
                detail().path("alerts")
                        .forEach(alert -> alerted.add(alert.path("name").asText() + " "
                                + alert.path("subject").asText()));
            }

            assertThat(alerted)
                    .containsExactlyInAnyOrder(
                            "OutboxSlotLostSoon main/abandoned", "OutboxSlotLostInHours main/abandoned");
        }

        assertThat(TestMonitors.page(monitor.url(), "metrics")).doesNotContainPattern("actions_total\\S+ [1-9]");
    }

    @Test
    void anAcceptedRowFilterIsHealthyUntilItChanges() throws Exception {
        create(Map.of());
        database.apply();
        String filter = "ALTER PUBLICATION outbox SET TABLE outbox WHERE (aggregate_type = ";
        String accept = "database.main.slot.outbox.accept=";
        database.run(filter + "'order')");
        watch("outbox_monitor", accept + "PUBLICATION_ROW_FILTER");
        awaitStates(Map.of("outbox", "INACTIVE"));
        try (Connection client = read("outbox", "outbox")) {
            awaitStates(Map.of("outbox", "OK"));
            assertThat(alerts()).isEmpty();
            assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
        }
        Map<String, String> environment = Map.of("JDBC_URL", database.url("outbox_monitor"));
        assertThat(Outboxctl.run(environment, "status", "--accept=PUBLICATION_ROW_FILTER")
                        .expect(3)
                        .text())
                .contains("INACTIVE")
                .doesNotContain("PUBLICATION_BROKEN");

        database.run(filter + "'invoice')");
        watch("outbox_monitor", accept + "PUBLICATION_ROW_FILTER");
        awaitStates(Map.of("outbox", "PUBLICATION_BROKEN"));

        watch(
                "outbox_monitor",
                accept + detail().at("/slots/0/next").asText().replaceFirst(".*(PUBLICATION_ROW_FILTER:\\w+).*", "$1"));
        awaitStates(Map.of("outbox", "INACTIVE"));
    }

    @Test
    void onceExitsAsStatusDoes() throws Exception {
        create(Map.of());
        String url = "--jdbc-url=" + database.url("dba");
        assertThat(TestMonitors.once(folder, 0, url)).contains("HEALTHY");
        createSlot("abandoned");

        assertThat(TestMonitors.states(
                        new ObjectMapper().readTree(TestMonitors.once(folder, 3, url, "--output", "json"))))
                .isEqualTo(Map.of("abandoned", "INACTIVE"));
        assertThat(TestMonitors.once(folder, 1, "--jdbc-url=" + database.url("nobody")))
                .contains("nobody");
        assertThat(TestMonitors.once(folder, 2, url, "--jsno")).contains("--jsno");
        assertThat(folder).isDirectoryNotContaining("glob:**.state");
    }

    @Test
    void aSampleOfTwoHundredSlotsTakesNoMoreQueriesThanOneOfNone() throws Exception {
        create(Map.of(
                "wal_level",
                "logical",
                "max_replication_slots",
                "210",
                "shared_preload_libraries",
                "pg_stat_statements"));
        database.run("CREATE EXTENSION pg_stat_statements");
        List<DatabaseTarget> targets = ConfigurationReader.read(
                        ConfigurationFile.of("test", Map.of(), Map.of("JDBC_URL", database.url("dba"))), Set.of())
                .databases();
        try (Sources sources = new Sources(targets, List.of())) {
            Sampler sampler = new Sampler(Clock.systemUTC(), sources, targets, Thresholds.USUAL, Duration.ofSeconds(5));
            queries(sampler, 0);
            long withoutSlots = queries(sampler, 0);
            database.run(
                    "SELECT pg_create_logical_replication_slot('slot_' || n, 'pgoutput') FROM generate_series(1, 200) n");

            assertThat(queries(sampler, 200)).isPositive().isEqualTo(withoutSlots);
        }
    }

    private long queries(Sampler sampler, int slots) throws SQLException {
        database.run("SELECT pg_stat_statements_reset()");
        assertThat(sampler.sample().slots()).hasSize(slots);
        return Long.parseLong(database.one("SELECT sum(calls) FROM pg_stat_statements WHERE userid = 'dba'::regrole"));
    }
}
