package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.ServerDoctor;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Imitates the servers of managed services that have their own storage. */
@Tag("full")
class AuroraAndNeonIT extends WatchedDatabase {

    @Test
    void theRelayIsWatchedAndReplaysOnAuroraWithoutLogicalReplication() throws Exception {
        create(Map.of("wal_level", "replica", "cluster_name", "aurora"));
        database.apply(SqlScripts.bundled()
                .with("outbox.polling", "on")
                .only("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "55_holds.sql", "65_polling.sql"));
        database.run("INSERT INTO outbox_relay VALUES ('running', 'infinity')");
        refuseWalPositions();

        assertThat(status()).contains("Relay").doesNotContain("FAILING", "UNKNOWN");
        watch("outbox_monitor", "alert.OutboxRelayVeryLate.for=0s", "alert.OutboxDatabaseUnreadable.for=0s");
        for (int sample = 0; sample < 5; sample++) {
            awaitSample();
            assertThat(alerts()).isEmpty();
        }

        database.run("INSERT INTO outbox (aggregate_type, aggregate_id, payload, created_at)"
                + " VALUES ('order', '1', '{}', now() - interval '1 day')");

        assertThat(status()).contains("Relay", "FAILING");
        await().atMost(SOON).untilAsserted(() -> assertThat(alerts()).contains("OutboxRelayVeryLate"));

        database.run("UPDATE outbox SET published_at = now()");
        Outboxctl.run(Map.of("JDBC_URL", database.url("postgres")), "replay", "--aggregate-type=order", "--yes")
                .expect(0);
        assertThat(database.query("SELECT id FROM outbox WHERE published_at IS NULL"))
                .hasSize(1);
    }

    /** A substitute for the position would put every slot ahead of the WAL. */
    @Test
    void aServerWithLogicalReplicationThatRefusesItsPositionIsUnreadable() throws Exception {
        create(Map.of("wal_level", "logical", "cluster_name", "refusing"));
        createSlot("outbox");
        refuseWalPositions();

        watch("dba", "alert.OutboxDatabaseUnreadable.for=0s");

        await().atMost(SOON).untilAsserted(() -> assertThat(alerts()).containsExactly("OutboxDatabaseUnreadable"));
    }

    /** Neon's walproposer sends the WAL to its storage, and is never promoted. */
    @ParameterizedTest
    @CsvSource({"walproposer, false", "db2, true"})
    @SuppressWarnings("try") // The client only has to be connected.
    void onlyAStandbyNeedsACopyOfTheSlot(String application, boolean standby) throws Exception {
        create(Map.of());
        database.apply();

        try (Connection client = DriverManager.getConnection(database.url("postgres")
                + "&replication=true&assumeMinServerVersion=14&preferQueryMode=simple&ApplicationName="
                + application)) {
            assertThat(ServerDoctor.findings(database.url("dba")).containsKey("STANDBY_WITHOUT_SLOT"))
                    .isEqualTo(standby);
        }
    }

    /** This changes the catalog for good, so the test needs its own server. */
    private void refuseWalPositions() throws SQLException {
        for (String name : List.of("pg_current_wal_lsn", "pg_current_wal_flush_lsn", "pg_current_wal_insert_lsn")) {
            database.run("""
                    ALTER FUNCTION pg_catalog.%1$s RENAME TO former_%1$s;
                    CREATE FUNCTION pg_catalog.%1$s() RETURNS pg_lsn LANGUAGE plpgsql AS $$
                    BEGIN RAISE object_not_in_prerequisite_state USING MESSAGE = 'wal_level must be set to ''logical'''; END $$""".formatted(name));
        }
    }

    private String status() {
        return Outboxctl.run(Map.of("JDBC_URL", database.url("outbox_monitor")), "status")
                .everything();
    }
}
