package io.outboxcdc.it.faults;

import com.sun.security.auth.module.UnixSystem;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.stack.PostgresAddress;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.awaitility.Awaitility.await;

/** Two Patroni nodes with Debian's PostgreSQL 15, etcd and HAProxy, all on loopback. */
final class PatroniCluster implements DatabaseCluster {

    private static final String NODE = """
            scope: shop
            name: %1$s
            restapi: {listen: '127.0.0.1:%3$d', connect_address: '127.0.0.1:%3$d'}
            etcd3: {host: '127.0.0.1:%4$d'}
            watchdog: {mode: 'off'}
            bootstrap:
              initdb: [{encoding: UTF8}, data-checksums, no-sync, {auth: trust}]
              dcs:
                ttl: 20
                loop_wait: 2
                retry_timeout: 8
                maximum_lag_on_failover: 1073741824
                ignore_slots: [{name: outbox}]
                postgresql:
                  use_pg_rewind: true
                  parameters: {wal_level: logical, track_commit_timestamp: 'on'}
            postgresql:
              listen: 127.0.0.1:%2$d
              connect_address: 127.0.0.1:%2$d
              bin_dir: /usr/lib/postgresql/15/bin
              data_dir: %5$s
              pgpass: %5$s.pgpass
              basebackup: {checkpoint: fast}
              parameters: {unix_socket_directories: '', dynamic_shared_memory_type: mmap}
              authentication: {superuser: {username: postgres}, replication: {username: replicator}}
            """;

    private static final String PROXY = """
            listen primary
              bind 127.0.0.1:%d
              maxconn 100
              timeout connect 4s
              timeout check 5s
              timeout client 30m
              timeout server 30m
              option httpchk GET /primary
              default-server inter 1s fall 2 rise 1 on-marked-down shutdown-sessions
            """;

    private record Node(String name, int port, int restPort) {}

    private final Path folder;
    private final int port = ReservedPorts.next();
    private final Map<String, Process> processes = new HashMap<>();
    private Node primary = new Node("db1", ReservedPorts.next(), ReservedPorts.next());
    private Node standby = new Node("db2", ReservedPorts.next(), ReservedPorts.next());

    PatroniCluster(Path folder) {
        this.folder = folder;
    }

    void start() throws IOException {
        int etcd = ReservedPorts.next();
        String clients = "http://127.0.0.1:" + etcd;
        String peers = "http://127.0.0.1:" + ReservedPorts.next();
        run(
                "etcd",
                "etcd",
                "--listen-client-urls=" + clients,
                "--advertise-client-urls=" + clients,
                "--listen-peer-urls=" + peers,
                "--initial-advertise-peer-urls=" + peers,
                "--initial-cluster=default=" + peers);
        StringBuilder proxy = new StringBuilder(PROXY.formatted(port));
        for (Node node : List.of(primary, standby)) {
            Path file = Files.writeString(
                    folder.resolve(node.name + ".yml"),
                    NODE.formatted(node.name, node.port, node.restPort, etcd, folder.resolve(node.name)));
            run(node.name, "patroni", file.toString());
            DatabaseCluster.awaitTrue(at(node.port), "SELECT true");
            proxy.append("  server %s 127.0.0.1:%d check port %d\n".formatted(node.name, node.port, node.restPort));
        }
        run(
                "haproxy",
                "haproxy",
                "-db",
                "-f",
                Files.writeString(folder.resolve("haproxy.cfg"), proxy).toString());
        awaitPrimary();
    }

    @Override
    public PostgresAddress address() {
        return at(port);
    }

    @Override
    public PostgresAddress standby() {
        return at(standby.port);
    }

    String restUrl() {
        return "http://127.0.0.1:" + primary.restPort;
    }

    /** Merges YAML into the cluster's dynamic configuration. */
    void configure(String yaml) throws Exception {
        patronictl("edit-config --force --apply " + Files.writeString(folder.resolve("change.yml"), yaml));
    }

    @Override
    public void prepareStandby() throws Exception {
        configure(DocumentedBlocks.of("docs/how-to/recover-and-fail-over.md#fail-over", "yaml")
                .get(0)
                .replace("shop", "postgres"));
        String now = DatabaseCluster.query(address(), "SELECT pg_current_wal_lsn()");
        DatabaseCluster.awaitTrue(
                standby(),
                "SELECT confirmed_flush_lsn >= '" + now + "' FROM pg_replication_slots WHERE slot_name = 'outbox'");
    }

    @Override
    public void switchOver() throws Exception {
        patronictl("switchover --force --candidate " + standby.name);
        swapRoles();
    }

    @Override
    public void failOver() throws IOException {
        kill(primary.name);
        swapRoles();
    }

    private void swapRoles() {
        Node former = primary;
        primary = standby;
        standby = former;
        awaitPrimary();
    }

    /** HAProxy balances between both nodes until it has checked them. */
    private void awaitPrimary() {
        String sql = "SELECT NOT pg_is_in_recovery() AND inet_server_port() = " + primary.port;
        await(primary.name + " is the primary")
                .atMost(SOON)
                .during(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(SQLException.class)
                .until(() -> DatabaseCluster.query(address(), sql).equals("t"));
    }

    private void patronictl(String arguments) throws Exception {
        Shell.run("patronictl -c " + folder.resolve("db1.yml") + " " + arguments, Map.of());
    }

    private static PostgresAddress at(int port) {
        return new PostgresAddress("127.0.0.1", port, "postgres", "postgres", "");
    }

    private void run(String name, String... command) throws IOException {
        // PostgreSQL refuses to run as root.
        List<String> line = new ArrayList<>(new UnixSystem().getUid() == 0 ? List.of("unshare", "-U") : List.of());
        line.addAll(List.of(command));
        Path logs = Files.createDirectories(TestHome.path().resolve("integration-tests/target/fault-logs"));
        processes.put(
                name,
                new ProcessBuilder(line)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(logs.resolve("patroni-" + port + "-" + name + ".log")
                                .toFile())
                        .start());
    }

    private void kill(String name) throws IOException {
        Process process = processes.remove(name);
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        children.forEach(ProcessHandle::destroyForcibly);
        // Patroni detaches its PostgreSQL.
        TestServer.kill(folder.resolve(name));
    }

    @Override
    public void close() throws IOException {
        for (String name : List.copyOf(processes.keySet())) {
            kill(name);
        }
    }
}
