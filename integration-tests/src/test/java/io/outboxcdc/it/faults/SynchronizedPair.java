package io.outboxcdc.it.faults;

import io.outboxcdc.it.DocumentedBlocks;
import io.outboxcdc.it.ReservedPorts;
import io.outboxcdc.it.sql.BaseBackup;
import io.outboxcdc.it.sql.PostgresVersion;
import io.outboxcdc.it.sql.TestServer;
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
        BaseBackup.take(servers.getFirst(), folder.resolve("db2"));
        follow(folder.resolve("db2"));
    }

    @Override
    public void prepareStandby() throws Exception {
        if (servers.size() == 1) {
            addStandby();
        }
        TestServer standby = servers.getLast();
        standby.run(
                DocumentedBlocks.in("docs/how-to/fail-over.md", "Fail back", "sql")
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
                primary_conninfo = 'host=localhost port=%d user=postgres dbname=postgres application_name=standby'
                primary_slot_name = 'standby'
                hot_standby_feedback = on
                sync_replication_slots = off
                """.formatted(servers.getFirst().port()));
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
