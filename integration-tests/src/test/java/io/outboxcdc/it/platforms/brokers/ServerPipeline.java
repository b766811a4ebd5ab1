package io.outboxcdc.it.platforms.brokers;

import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import org.awaitility.Awaitility;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** PostgreSQL, Debezium Server and a broker, installed from the files of {@code init}. */
final class ServerPipeline implements AutoCloseable {

    /** The system property with the unpacked distribution. */
    static final String HOME = "debezium.server.home";

    final TestBroker broker;
    final LoggedProcess engine;
    final LoggedProcess monitor;

    private final Path folder;
    private final String jvmOptions;
    private final int databasePort = ReservedPorts.next();
    private final int monitorPort = ReservedPorts.next();
    private final String url = "jdbc:postgresql://127.0.0.1:" + databasePort + "/postgres?user=postgres";
    private final Map<String, String> environment = new HashMap<>();
    private final List<LoggedProcess> engines = new ArrayList<>();
    private TestServer database;

    ServerPipeline(Path folder, TestBroker broker, String jvmOptions) throws IOException {
        this.jvmOptions = jvmOptions;
        this.folder = folder;
        this.broker = broker;
        Map.of(
                        "DB_HOST",
                        "127.0.0.1",
                        "DB_PORT",
                        "" + databasePort,
                        "DB_NAME",
                        "postgres",
                        "DB_PASSWORD",
                        "cdc-secret",
                        "MONITOR_PASSWORD",
                        "monitor-secret",
                        "MAINTENANCE_PASSWORD",
                        "maintenance-secret")
                .forEach((name, value) -> environment.put("OUTBOX_BILLING_" + name, value));
        environment.putAll(Map.of("JDBC_URL", url, "NATS_URL", broker.url(), "RABBITMQ_URL", broker.url()));
        environment.put("PGSSLMODE", "disable");
        engine = newEngine();
        monitor = LoggedProcess.isolated(
                folder,
                environment,
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                TestHome.path() + "/monitoring/target/slot-monitor.jar",
                "slot-monitor.properties");
        database = startDatabase();
    }

    /** Starts everything but the engine and the monitor. The outbox is in the schema {@code Shop}. */
    void install() throws Exception {
        install(TestHome.path());
    }

    /** Installs with the {@code outboxctl} and the router of a built checkout. */
    void install(Path build) throws Exception {
        useRouter(build);
        for (String arguments : List.of(
                "init . --name billing --schema Shop --inbox-table public.inbox --broker " + broker.name,
                "schema apply . --set-passwords",
                "schema apply . --only inbox")) {
            Shell.run("cd '%s' && '%s/outboxctl' %s".formatted(folder, build, arguments), environment);
        }
        Files.writeString(
                folder.resolve("slot-monitor.properties"),
                "http.address=127.0.0.1\nhttp.port=" + monitorPort,
                StandardOpenOption.APPEND);
        broker.start();
        broker.define();
    }

    /** No engine may be running. */
    void useRouter(Path build) throws IOException {
        Files.copy(ReleasedBuild.routerJar(build), folder.resolve("router.jar"), StandardCopyOption.REPLACE_EXISTING);
    }

    /** Another installation with the same configuration. Links leave the distribution unchanged. */
    LoggedProcess newEngine() throws IOException {
        Path original = Path.of(System.getProperty(HOME));
        Path home = folder.resolve("engine-" + engines.size());
        Files.createDirectories(home.resolve("lib"));
        Files.createDirectories(home.resolve("config"));
        try (Stream<Path> top = Files.list(original);
                Stream<Path> jars = Files.list(original.resolve("lib"))) {
            for (Path file : Stream.concat(top, jars).toList()) {
                Path link = home.resolve(original.relativize(file));
                if (Files.notExists(link)) {
                    Files.createSymbolicLink(link, file);
                }
            }
        }
        Files.createSymbolicLink(home.resolve("lib/router.jar"), folder.resolve("router.jar"));
        Files.createSymbolicLink(
                home.resolve("config/application.properties"), folder.resolve("application.properties"));
        Map<String, String> variables = new HashMap<>(environment);
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        // Its libraries must not look for a Kubernetes cluster or a cloud's metadata service.
        variables.putAll(Map.of("AWS_EC2_METADATA_DISABLED", "true", "NO_GCE_CHECK", "true"));
        variables.put(
                "JAVA_OPTS",
                "--add-opens=java.base/java.lang=ALL-UNNAMED -Dkubernetes.disable.autoConfig=true"
                        + " -Dkubernetes.auth.tryKubeConfig=false -Dkubernetes.auth.tryServiceAccount=false"
                        + " -Xmx512m -Dquarkus.http.port=0 " + jvmOptions);
        LoggedProcess created = LoggedProcess.isolated(home, variables, "bash", "run.sh");
        engines.add(created);
        return created;
    }

    void configure(UnaryOperator<String> edit) throws IOException {
        Path file = folder.resolve("application.properties");
        Files.writeString(file, edit.apply(Files.readString(file)));
    }

    String outboxctl(int exitCode, String arguments) {
        return Outboxctl.run(environment, arguments.strip().split("\\s+"))
                .expect(exitCode)
                .text();
    }

    String monitorPage(String path) throws IOException {
        return TestMonitors.page(URI.create("http://127.0.0.1:" + monitorPort), path);
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(url + "&currentSchema=%22Shop%22,%22outbox_cdc_Shop%22");
    }

    /** Returns the first column of the result, if there is one. */
    List<String> sql(String text) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            if (statement.execute(text)) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }

    /** Writes events whose payload is their number {@code n}. {@code headers} is an SQL expression. */
    void write(int first, int last, String headers) throws SQLException {
        sql("INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload, headers)"
                + " SELECT 'order', n %% 97, 'Placed', to_jsonb(n), %s FROM generate_series(%s, %s) n"
                        .formatted(headers, first, last));
    }

    /** Whether the slot has confirmed all that was written before this call. */
    Callable<Boolean> caughtUp() throws SQLException {
        String end = sql("SELECT pg_current_wal_insert_lsn()").get(0);
        return () -> !sql("SELECT 1 FROM pg_replication_slots WHERE confirmed_flush_lsn >= '" + end + "'")
                .isEmpty();
    }

    void deliver() throws Exception {
        engine.start();
        engine.awaitUntil(caughtUp());
    }

    void killEngine() {
        engine.kill();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() ->
                        sql("SELECT 1 FROM pg_replication_slots WHERE active").isEmpty());
    }

    void crashDatabase() throws IOException {
        database.kill();
        database = startDatabase();
    }

    private TestServer startDatabase() throws IOException {
        return TestServer.start(
                PostgresVersion.PG18, folder.resolve("postgres"), Map.of("port", "" + databasePort), Map.of());
    }

    @Override
    public void close() throws IOException {
        engines.forEach(LoggedProcess::kill);
        monitor.kill();
        broker.kill();
        database.close();
    }
}
