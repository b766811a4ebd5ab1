package io.outboxcdc.it.sql;

import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.SharedMemory;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static java.util.stream.Collectors.joining;

/** A PostgreSQL of any version whose data folder a test has in its hands: to copy it, and to start it again. */
public final class TestServer implements AutoCloseable {

    private static final String ADMIN = "postgres";
    private static final Map<String, String> SETTINGS = Map.of(
            "wal_level", "logical",
            "synchronous_commit", "on",
            "track_commit_timestamp", "on",
            // In the data folder: after a SIGKILL nothing stays in /dev/shm.
            "dynamic_shared_memory_type", "mmap");

    private final EmbeddedServer server;
    private final Path data;

    private TestServer(EmbeddedServer server, Path data) {
        this.server = server;
        this.data = data;
    }

    /** Starts one on what is in {@code data}, or on a new database when there is nothing. */
    public static TestServer start(PostgresVersion version, Path data) throws IOException {
        return start(version, data, Map.of(), Map.of());
    }

    /**
     * As {@link #start(PostgresVersion, Path)}.
     *
     * @param settings of the server, over those that every test needs
     * @param initdb options of a new database, without their dashes
     */
    public static TestServer start(
            PostgresVersion version, Path data, Map<String, String> settings, Map<String, String> initdb)
            throws IOException {
        EmbeddedPostgres.Builder builder =
                version.server().setDataDirectory(data).setCleanDataDirectory(false);
        Map<String, String> all = new HashMap<>(SETTINGS);
        all.putAll(settings);
        all.forEach(builder::setServerConfig);
        if (all.containsKey("port")) {
            builder.setPort(Integer.parseInt(all.get("port")));
        }
        initdb.forEach(builder::setLocaleConfig);
        return new TestServer(EmbeddedServer.start(builder), data);
    }

    public int port() {
        return server.port();
    }

    /** As superuser. */
    public PostgresAddress address() {
        return new PostgresAddress("localhost", port(), "postgres", ADMIN, "");
    }

    public Path data() {
        return data;
    }

    public Connection connect() throws SQLException {
        return address().connect();
    }

    public void run(String... statements) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** The first column of the first row as text; {@code "null"} when it is NULL or there is no row. */
    public String one(String query) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            return row.next() ? String.valueOf(row.getString(1)) : "null";
        }
    }

    /** SIGKILL to all of its processes, if it has not ended by itself, as when its machine is gone. */
    public void kill() throws IOException {
        kill(data);
        // Lets go of the data folder, so that it can be started on again.
        server.close();
    }

    /** The same for a server that another program has started in this folder. */
    public static void kill(Path data) throws IOException {
        List<ProcessHandle> processes = processes(data);
        processes.forEach(ProcessHandle::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
        SharedMemory.free(data);
    }

    /** Suspends all of its processes for a while. */
    public void freeze(int seconds) throws IOException, InterruptedException {
        String pids = processes(data).stream()
                .map(process -> Long.toString(process.pid()))
                .collect(joining(" "));
        // A backend may have ended since it was listed.
        Shell.run("kill -STOP %1$s || true; sleep %2$d; kill -CONT %1$s || true".formatted(pids, seconds), Map.of());
    }

    /** The main process and all beneath it. */
    private static List<ProcessHandle> processes(Path data) throws IOException {
        Path file = data.resolve("postmaster.pid");
        if (Files.notExists(file)) {
            return List.of();
        }
        long pid = Long.parseLong(Files.readAllLines(file).get(0).strip());
        return ProcessHandle.of(pid).stream()
                .flatMap(main -> Stream.concat(Stream.of(main), main.descendants()))
                .toList();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
