package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.stack.PostgresAddress;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

import static org.awaitility.Awaitility.await;

/** Two PostgreSQL 18 servers with slot synchronization, promoted with {@code pg_promote}. */
final class SynchronizedPair implements DatabaseCluster {

    private final Path folder;
    private final ServiceAddress address;
    /** The primary comes first. */
    private final Deque<TestServer> servers = new ArrayDeque<>();

    private int created = 1;

    SynchronizedPair(Path folder) throws IOException {
        this.folder = folder;
        servers.add(TestServer.start(PostgresVersion.PG18, folder.resolve("db1")));
        address = ServiceAddress.leadingTo(servers.getFirst().port());
    }

    @Override
    public PostgresAddress address() {
        return address.postgres();
    }

    @Override
    public PostgresAddress standby() {
        return servers.getLast().address();
    }

    void addStandby() throws Exception {
        reserveWal();
        Path data = folder.resolve("db" + ++created);
        BaseBackup.take(servers.getFirst(), data);
        follow(data);
    }

    @Override
    public void prepareStandby() throws Exception {
        if (servers.size() == 1) {
            addStandby();
        }
        TestServer standby = servers.getLast();
        standby.run(
                DocumentedBlocks.in("docs/how-to/recover-and-fail-over.md#fail-over", "Fail back", "sql")
                        .get(0)
                        .replace("db2", "standby"),
                "ALTER SYSTEM SET sync_replication_slots = on",
                "SELECT pg_reload_conf()");
        await("a synchronized slot")
                .atMost(SOON)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> {
                    // The copy is temporary until the original passes such a record, which is otherwise written every
                    // 15 s.
                    servers.getFirst().run("SELECT pg_log_standby_snapshot()");
                    return standby.one("SELECT synced AND NOT temporary FROM pg_replication_slots")
                            .equals("t");
                });
    }

    @Override
    public void switchOver() throws Exception {
        TestServer former = servers.getFirst();
        // A connected connector can delay the shutdown.
        address.leadTo(ReservedPorts.next());
        former.close();
        await().atMost(SOON).until(() -> Files.notExists(former.data().resolve("postmaster.pid")));
        promote();
        reserveWal();
        follow(former.data());
    }

    @Override
    public void failOver() throws Exception {
        servers.getFirst().kill();
        promote();
    }

    /** From its return, the standby has everything that the primary has acknowledged or streamed to the connector. */
    void replicateSynchronously() throws SQLException {
        primary()
                .run(
                        "ALTER SYSTEM SET synchronized_standby_slots = 'standby'",
                        "ALTER SYSTEM SET synchronous_standby_names = 'standby'",
                        "SELECT pg_reload_conf()");
        DatabaseCluster.awaitTrue(address(), "SELECT bool_or(sync_state = 'sync') FROM pg_stat_replication");
        String now = primary().one("SELECT pg_current_wal_lsn()");
        DatabaseCluster.awaitTrue(standby(), "SELECT pg_last_wal_replay_lsn() >= '" + now + "'");
    }

    TestServer primary() {
        return servers.getFirst();
    }

    void killAndRestartPrimary() throws IOException, SQLException {
        TestServer killed = servers.removeFirst();
        killed.kill();
        servers.addFirst(TestServer.start(PostgresVersion.PG18, killed.data()));
        address.leadTo(primary().port());
        if (servers.size() > 1) {
            servers.getLast().run("ALTER SYSTEM SET " + primaryConnection(), "SELECT pg_reload_conf()");
        }
    }

    private String primaryConnection() {
        return "primary_conninfo = 'host=localhost port=%d user=postgres dbname=postgres application_name=standby'"
                .formatted(primary().port());
    }

    private void promote() throws SQLException {
        servers.removeFirst();
        servers.getFirst().run("SELECT pg_promote()");
        address.leadTo(servers.getFirst().port());
    }

    private void reserveWal() throws SQLException {
        servers.getFirst().run("SELECT pg_create_physical_replication_slot('standby', true)");
    }

    private void follow(Path data) throws IOException {
        BaseBackup.makeStandby(data, """
                %s
                primary_slot_name = 'standby'
                hot_standby_feedback = on
                sync_replication_slots = off
                """.formatted(primaryConnection()));
        servers.add(TestServer.start(PostgresVersion.PG18, data));
        DatabaseCluster.awaitTrue(
                address(), "SELECT state = 'streaming' FROM pg_stat_replication WHERE application_name = 'standby'");
    }

    @Override
    public void close() throws IOException {
        address.close();
        for (TestServer server : servers) {
            server.kill();
        }
    }
}
