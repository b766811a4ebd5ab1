package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.health.read.PostgresReader;
import io.outboxcdc.it.fixture.ServerDoctor;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.monitor.WalIncident.Client;
import io.outboxcdc.pipeline.postgres.catalog.ClusterNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.sql.monitor.WalIncident.SLOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A client of a slot that {@code synchronous_standby_names} matches by accident makes every commit wait. */
@Tag("full")
class DelayedCommitsIT {

    private static final String SETTING = "synchronous_standby_names";
    private static final String ALERT = "OutboxCommitsDelayed";
    private static final String DEBEZIUM = "Debezium Streaming";
    private static final String WAITING = "pg_stat_activity WHERE wait_event = 'SyncRep'";

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource(names = {"PG14", "PG18"})
    void aConnectorThatConnectsBeforeTheStandbyIsReportedUntilTheStandbyIsNamed(PostgresVersion version)
            throws Exception {
        try (WalIncident incident = new WalIncident(folder, version)) {
            connectSlowClient(incident, DEBEZIUM);
            connectStandby(incident);
            require(incident, "*", "sync");
            incident.inBackground("INSERT INTO events VALUES (1)");
            incident.awaitRow(WAITING);
            incident.watch();

            assertThat(finding(incident, "dba")).startsWith("ERROR").contains("slot " + SLOT);
            assertThat(protectsFailover(incident)).isFalse();
            incident.awaitAlert(ALERT, "slot " + SLOT, SETTING, "db2");

            require(incident, "ANY 1 (*)", "quorum");
            awaitNoAlert(incident);
            assertThat(finding(incident, "dba")).startsWith("WARNING");
            assertThat(protectsFailover(incident)).isFalse();

            require(incident, "db2", "async");
            assertThat(ServerDoctor.findings(incident.url("dba"))).doesNotContainKey(SETTING);
            assertThat(protectsFailover(incident)).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            *               | sync   | true  | FIRST 1 ("db2")
            ANY 2 (db3, *)  | quorum | true  | ANY 1 ("db3", "db2")
            *               | sync   | false | ''
            """)
    void thePrintedStatementsReleaseTheCommits(String setting, String state, boolean standby, String expected)
            throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG18)) {
            connectSlowClient(incident, DEBEZIUM);
            if (standby) {
                connectStandby(incident);
            }
            require(incident, setting, state);
            incident.inBackground("INSERT INTO events VALUES (1)");
            incident.awaitRow(WAITING);
            incident.watch();
            String advice = incident.awaitAlert(ALERT, SETTING);

            incident.runStatementsOf(advice);

            incident.awaitRow("events");
            awaitNoAlert(incident);
            assertThat(incident.primary.one("SHOW " + SETTING)).isEqualTo(expected);
            assertThat(protectsFailover(incident)).isEqualTo(standby);
            assertThat(advice.contains("can then lose"))
                    .as("names the cost of fewer standbys")
                    .isEqualTo(!expected.startsWith("FIRST"));
        }
    }

    @Test
    void aQuorumThatNeedsTheConnectorIsReportedBeforeAnyCommitWaits() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG18)) {
            connectSlowClient(incident, DEBEZIUM);
            connectStandby(incident);
            require(incident, "ANY 2 (*)", "quorum");

            assertThat(TestMonitors.once(folder, 3, "--jdbc-url", incident.url("dba")))
                    .contains(ALERT, SETTING, "slot " + SLOT);
        }
    }

    @Test
    void aLoginWithoutPrivilegesIsWarnedBeforeTheConnectorConnects() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG14)) {
            incident.set(SETTING, "*");
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(finding(incident, "client")).startsWith("ERROR"));

            connectStandby(incident);

            assertThat(finding(incident, "client")).startsWith("WARNING").contains("db2");
        }
    }

    @Test
    void commitsThatHangAfterTheConnectorHasLeftKeepTheAlertAndSpareTheHeartbeat() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG18);
                PostgresReader reader = new PostgresReader(
                        TestMonitors.target("main", incident.url("dba"), "dba", List.of(), List.of()))) {
            connectSlowClient(incident, DEBEZIUM);
            require(incident, "*", "sync");
            incident.inBackground("INSERT INTO events VALUES (1)");
            incident.awaitRow(WAITING);
            incident.stopClients();
            incident.primary.run("SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_replication");
            incident.watch();

            incident.awaitAlert(ALERT, SETTING);
            reader.emitHeartbeat();

            assertThat(incident.primary.one("SELECT count(*) FROM " + WAITING + " AND usename = 'dba'"))
                    .isEqualTo("0");
        }
    }

    @Test
    void anotherSlowClientIsReportedUnlessTheSettingNamesIt() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG18)) {
            connectSlowClient(incident, "etl");
            require(incident, "*", "sync");
            incident.inBackground("INSERT INTO events VALUES (1)");
            incident.watch();

            incident.awaitAlert(ALERT, "slot " + SLOT, "etl");
            assertThat(finding(incident, "dba")).startsWith("ERROR").contains("slot " + SLOT);

            incident.set(SETTING, "ETL");
            awaitNoAlert(incident);
            incident.awaitRow(WAITING);
            assertThat(protectsFailover(incident)).isFalse();
        }
    }

    /** Like a connector between two offset flushes, it has confirmed a position and confirms no later one. */
    private static void connectSlowClient(WalIncident incident, String application) throws SQLException {
        incident.createSlot();
        PGReplicationStream stream = WalIncident.stream(replicateAs(incident, application), SLOT);
        stream.setFlushedLSN(head(incident));
        incident.follow(stream, Client.NEVER_CONFIRMS);
        awaitStreaming(incident, application);
    }

    private static void connectStandby(WalIncident incident) throws SQLException {
        PGReplicationStream stream = replicateAs(incident, "db2")
                .unwrap(PGConnection.class)
                .getReplicationAPI()
                .replicationStream()
                .physical()
                .withStartPosition(head(incident))
                .start();
        incident.follow(stream, Client.CONFIRMS);
        awaitStreaming(incident, "db2");
    }

    private static Connection replicateAs(WalIncident incident, String application) throws SQLException {
        Connection connection = incident.replicate();
        connection.createStatement().execute("SET application_name = '" + application + "'");
        return connection;
    }

    private static LogSequenceNumber head(WalIncident incident) throws SQLException {
        return LogSequenceNumber.valueOf(incident.primary.one("SELECT pg_current_wal_flush_lsn()"));
    }

    private static void awaitStreaming(WalIncident incident, String application) {
        incident.awaitRow("pg_stat_replication WHERE state = 'streaming' AND flush_lsn IS NOT NULL"
                + " AND application_name = '" + application + "'");
    }

    /** Changes the setting, and waits until it applies to the slot's client and to any standby. */
    private static void require(WalIncident incident, String standbys, String stateOfClient) throws SQLException {
        incident.set(SETTING, standbys);
        incident.awaitRow("pg_stat_replication JOIN pg_replication_slots ON pid = active_pid WHERE sync_state = '"
                + stateOfClient + "' AND NOT EXISTS (SELECT FROM pg_stat_replication"
                + " WHERE application_name = 'db2' AND sync_state = 'async')");
    }

    private static void awaitNoAlert(WalIncident incident) {
        await().atMost(SOON)
                .until(() -> !TestMonitors.alerts(incident.monitor.url()).contains(ALERT));
    }

    private static String finding(WalIncident incident, String login) {
        return ServerDoctor.findings(incident.url(login)).getOrDefault(SETTING, "none");
    }

    private static boolean protectsFailover(WalIncident incident) throws SQLException {
        try (Connection connection = DriverManager.getConnection(incident.url("client"))) {
            return ClusterNode.read(connection, SLOT).synchronous();
        }
    }
}
