package io.outboxcdc.it.platforms;

import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.ReservedPorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** A MySQL or MariaDB server. SQL goes through the {@code mariadb} client, which works with both. */
public final class MySqlServer implements AutoCloseable {

    /** Not a valid Avro name, and needs quoting in SQL. */
    public static final String DATABASE = "shop-eu";

    public enum Flavor {
        MARIADB,
        MYSQL
    }

    public final int port = ReservedPorts.next();
    private final Path folder;
    private final List<String> command = new ArrayList<>();
    private LoggedProcess process;

    public MySqlServer(Flavor flavor, Path folder) throws Exception {
        this.folder = folder;
        boolean mysql = flavor == Flavor.MYSQL;
        // On Debian, mysqld on the PATH is MariaDB.
        String program = mysql ? System.getProperty("mysqld", "") : "mariadbd";
        assumeTrue(!program.isEmpty(), "Missing: MySQL. Pass the path of its server in -Dmysqld.");
        String data = "--datadir=" + folder.resolve("data");
        // A starting server deletes every temporary table in this folder, including those of other servers.
        String temporary = "--tmpdir=" + folder;
        String user = "--user=" + System.getProperty("user.name");
        LoggedProcess.start(
                        folder,
                        Map.of(),
                        mysql ? program : "mariadb-install-db",
                        "--no-defaults",
                        data,
                        temporary,
                        user,
                        mysql ? "--initialize-insecure" : "--auth-root-authentication-method=normal",
                        mysql ? "--skip-log-bin" : "--skip-test-db")
                .awaitExit(0);
        command.addAll(List.of(
                program,
                "--no-defaults",
                data,
                temporary,
                user,
                "--port=" + port,
                "--bind-address=127.0.0.1",
                "--socket=socket",
                "--server-id=1",
                "--log-bin=bin",
                "--binlog-format=ROW",
                "--sync-binlog=1",
                "--default-time-zone=+00:00"));
        if (mysql) {
            command.addAll(List.of("--mysqlx=OFF", "--performance-schema=OFF"));
        }
    }

    public void start(String... options) throws Exception {
        process = LoggedProcess.start(
                folder,
                Map.of(),
                Stream.concat(command.stream(), Stream.of(options)).toArray(String[]::new));
        process.awaitOutput("ready for connections");
    }

    public void restart(String... options) throws Exception {
        close();
        start(options);
    }

    /** Runs a script in one session, and returns its output. */
    public String sql(String script) throws Exception {
        return sql(DATABASE, script);
    }

    public String sql(String database, String script) throws Exception {
        return sql("root", database, script);
    }

    public String sql(String user, String database, String script) throws Exception {
        Path input = Files.writeString(Files.createTempFile(folder, "script", ".sql"), script);
        Process client = new ProcessBuilder(
                        "mariadb",
                        "--no-defaults",
                        "--default-character-set=utf8mb4",
                        "-N",
                        "-h127.0.0.1",
                        "-P" + port,
                        "-u" + user,
                        database)
                .redirectInput(input.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(client.getInputStream().readAllBytes(), UTF_8).strip();
        if (client.waitFor() != 0) {
            throw new IOException(output.substring(Math.max(0, output.lastIndexOf("ERROR"))));
        }
        return output;
    }

    /** Sends SIGKILL. */
    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }
}
