package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.sql.monitor.WalIncident.Client;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

import static io.outboxcdc.it.sql.monitor.WalIncident.SLOT;

/** Ordinary work that retains WAL or rows, or that commits wait for. Each is still in progress when its step returns. */
@SuppressWarnings("ImmutableEnumChecker") // the steps have no state
enum HealthyWork {
    LOAD_THEN_QUIET("up to date", incident -> {}),
    TABLE_COPY("copy a table", HealthyWork::copyTable),
    INDEX_BUILD("running CREATE INDEX", HealthyWork::buildIndex),
    /** The session of pg_dump, whose output is not being read. */
    DUMP("the client is", incident -> {
        Connection dump = incident.own(incident.primary.connect());
        dump.createStatement()
                .execute("BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY; LOCK events IN ACCESS SHARE MODE");
        dump.unwrap(PGConnection.class).getCopyAPI().copyOut("COPY (SELECT generate_series(1, 100000000)) TO STDOUT");
    }),
    BASE_BACKUP("it is temporary", HealthyWork::takeBaseBackup),
    DELAYED_STANDBY("the standby is", incident -> {
        incident.set("recovery_min_apply_delay", "4h");
        incident.watchStandby();
        incident.watched = incident.primary;
    }),
    SYNCHRONOUS_STANDBY("the standby is", incident -> {
        incident.watchStandby();
        incident.watched = incident.primary;
        makeSynchronous(incident, "walreceiver");
    }),
    SYNCHRONOUS_SUBSCRIPTION("the client is", HealthyWork::subscribeSynchronously),
    LONG_QUERY_ON_STANDBY("the standby is", HealthyWork::queryStandby);

    static final String LITERAL = "4111-1111";

    private static final String SLOW_FUNCTION =
            "CREATE FUNCTION slow(text) RETURNS bool IMMUTABLE LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(600); RETURN true; END'";

    /** Words in the cause of a slot. */
    final String named;

    private final WalCause.Step step;

    HealthyWork(String named, WalCause.Step step) {
        this.named = named;
        this.step = step;
    }

    /** Starts the work beside a client that keeps up. */
    void begin(WalIncident incident) throws Exception {
        incident.createSlot();
        incident.connect(SLOT, Client.CONFIRMS);
        step.on(incident);
    }

    private static void copyTable(WalIncident incident) throws SQLException {
        incident.primary.run(
                "CREATE DATABASE reports",
                "CREATE TABLE cards AS SELECT 'a' AS number",
                "CREATE PUBLICATION cards FOR TABLE cards",
                "SELECT pg_create_logical_replication_slot('reports', 'pgoutput')");
        try (Connection reports = incident.subscriber();
                Statement statement = reports.createStatement()) {
            statement.execute(SLOW_FUNCTION);
            statement.execute("CREATE TABLE cards (number text CHECK (slow(number)))");
            statement.execute("CREATE SUBSCRIPTION reports CONNECTION '" + incident.primaryConnection()
                    + "' PUBLICATION cards WITH (create_slot = false)");
        }
        incident.awaitRow("pg_stat_activity WHERE wait_event = 'PgSleep'");
    }

    /** The subscriber shares the server, so its own commits must not wait for itself. */
    private static void subscribeSynchronously(WalIncident incident) throws SQLException {
        incident.primary.run(
                "CREATE DATABASE reports", "SELECT pg_create_logical_replication_slot('reports', 'pgoutput')");
        try (Connection reports = incident.subscriber();
                Statement statement = reports.createStatement()) {
            statement.execute("CREATE TABLE events (id int PRIMARY KEY, body text)");
            statement.execute("CREATE SUBSCRIPTION reports CONNECTION '" + incident.primaryConnection()
                    + "' PUBLICATION events WITH (create_slot = false, copy_data = false, synchronous_commit = local)");
        }
        makeSynchronous(incident, "reports");
    }

    private static void makeSynchronous(WalIncident incident, String application) throws SQLException {
        incident.set("synchronous_standby_names", application);
        incident.awaitRow("pg_stat_replication WHERE sync_state = 'sync'");
    }

    private static void queryStandby(WalIncident incident) throws Exception {
        incident.set("hot_standby_feedback", "on");
        incident.set("wal_receiver_status_interval", "1s");
        incident.watchStandby();
        incident.own(incident.watched.connect())
                .createStatement()
                .execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM events");
        incident.watched = incident.primary;
        incident.awaitRow("pg_replication_slots WHERE xmin IS NOT NULL");
    }

    private static void buildIndex(WalIncident incident) throws SQLException {
        incident.primary.run(SLOW_FUNCTION, "CREATE TABLE cards AS SELECT 'a' AS number");
        incident.inBackground("/* migration */ create index ON cards (slow(number || '" + LITERAL + "'))");
        incident.awaitRow("pg_stat_activity WHERE wait_event = 'PgSleep'");
    }

    /** Stands in for pg_basebackup, which the tests' servers lack: a backup in progress, and a WAL stream from a temporary slot. */
    private static void takeBaseBackup(WalIncident incident) throws SQLException {
        incident.session("SELECT pg_backup_start('nightly', true)");
        Connection connection = incident.replicate();
        connection.createStatement().execute("CREATE_REPLICATION_SLOT pg_basebackup_1 TEMPORARY PHYSICAL RESERVE_WAL");
        PGReplicationStream stream = connection
                .unwrap(PGConnection.class)
                .getReplicationAPI()
                .replicationStream()
                .physical()
                .withSlotName("pg_basebackup_1")
                .withStartPosition(LogSequenceNumber.valueOf(incident.primary.one("SELECT pg_current_wal_flush_lsn()")))
                .start();
        incident.follow(stream, Client.CONFIRMS);
    }
}
