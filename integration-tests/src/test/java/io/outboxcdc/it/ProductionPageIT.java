package io.outboxcdc.it;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.stack.ConnectRest;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Runs the installation page's commands from the archive, on a worker with Kafka's defaults, without a superuser. */
@Tag("full")
@RequiresProgram("tar")
class ProductionPageIT {

    private static final String PAGE = "docs/how-to/install-the-router.md";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    static Path folder;

    private final String connect = "http://127.0.0.1:" + ReservedPorts.next();
    private final Map<String, String> environment = new HashMap<>();
    private final List<String> blocks = new ArrayList<>(DocumentedBlocks.of(PAGE, "sh"));

    @Test
    void eventsArriveRetentionRunsAndDoctorFindsNoError() throws Exception {
        try (SharedPipeline shared = SharedPipeline.startWithoutConnector()) {
            LocalStack stack = shared.stack();
            prepareSite(stack);
            runNext("plugin.tar.gz");
            runNext("outboxctl init");
            runNext("outboxctl schema apply");
            runNext("connect-worker.properties");
            Files.writeString(
                    folder.resolve("billing/slot-monitor.properties"),
                    "http.port=0\ndatabase.billing.upkeep.interval=2s\n",
                    StandardOpenOption.APPEND);
            try (LoggedProcess worker = startWorker()) {
                worker.awaitOutput("Finished starting connectors and tasks");
                assertThat(runNext("outboxctl deploy")).doesNotContain("SCHEMA_VERSION");
                try (LoggedProcess monitor = shell("exec " + next("slot-monitor"))) {
                    deliverAndExpire(stack, monitor);
                    assertThat(runNext("outboxctl doctor")).doesNotContain("SCHEMA_VERSION", "NOT_CHECKED");
                    assertThat(blocks).isEmpty();
                    upgrade(stack);
                }
                uninstall(stack);
            }
        }
    }

    /** What the page takes for granted: a database with its owner and application, and a worker's minimal configuration. */
    private void prepareSite(LocalStack stack) throws Exception {
        OutboxTable server = new OutboxTable(stack.postgres());
        server.execute("CREATE USER billing_admin PASSWORD 'secret'; CREATE USER billing_app PASSWORD 'secret'");
        server.execute("CREATE DATABASE billing OWNER billing_admin");
        server.execute("REVOKE CONNECT ON DATABASE billing FROM PUBLIC");
        server.execute(DocumentedBlocks.of(PAGE, "sql").get(0));
        Path plugins = Files.createDirectory(folder.resolve("plugins"));
        Files.writeString(
                folder.resolve("worker.properties"), """
                bootstrap.servers=%s
                listeners=%s
                plugin.path=%s
                group.id=stock-connect
                key.converter=org.apache.kafka.connect.json.JsonConverter
                value.converter=org.apache.kafka.connect.json.JsonConverter
                config.storage.topic=stock-connect-configs
                offset.storage.topic=stock-connect-offsets
                status.storage.topic=stock-connect-status
                config.storage.replication.factor=1
                offset.storage.replication.factor=1
                status.storage.replication.factor=1""".formatted(stack.bootstrapServers(), connect, plugins));
        String exports = next("export")
                .replace(
                        "/opt/outbox-cdc",
                        InstalledArchive.unpack(folder).home().toString())
                .replace("/opt/kafka/plugins", plugins.toString())
                .replace("/opt/kafka/config/connect-distributed.properties", "worker.properties")
                .replace("db.example", stack.postgres().host())
                .replaceAll("(?<=[:=])5432\\b", String.valueOf(stack.postgres().port()))
                .replace("http://connect.example:8083", connect)
                .replace("kafka.example:9092", stack.bootstrapServers())
                .replace("...", "secret");
        assertThat(exports).doesNotContain(".example");
        environment.put(
                "BASH_ENV",
                Files.writeString(folder.resolve("exports"), exports).toString());
        environment.put("WORKER_JAVA", LoggedProcess.JAVA);
        environment.put("WORKER_JARS", TestHome.path().resolve("dev/local-stack/target/runtime/connect") + "/*");
    }

    private LoggedProcess startWorker() throws IOException {
        return shell("exec \"$WORKER_JAVA\" -Xmx512m -XX:TieredStopAtLevel=1 -Dlog4j2.level=INFO -cp \"$WORKER_JARS\""
                + " org.apache.kafka.connect.cli.ConnectDistributed \"$WORKER_CONFIG\"");
    }

    private static void deliverAndExpire(LocalStack stack, LoggedProcess monitor) throws Exception {
        try (Topics topics = new Topics(stack.bootstrapServers());
                Connection application = login(stack, "billing_app");
                Connection owner = login(stack, "billing_admin")) {
            for (int days : List.of(0, 8)) {
                UUID id = UUID.randomUUID();
                Sql.execute(
                        application,
                        "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload, created_at)"
                                + " VALUES (?, 'invoice', ?, '{}', now() - make_interval(days => ?))",
                        id,
                        "age-" + days,
                        days);
                assertThat(topics.await("billing.event.invoice", id, TIMEOUT).key())
                        .asString()
                        .isEqualTo("age-" + days);
            }
            monitor.awaitUntil(
                    () -> Sql.texts(owner, "SELECT aggregate_id FROM outbox").equals(List.of("age-0")));
        }
    }

    private void upgrade(LocalStack stack) throws Exception {
        try (Connection owner = login(stack, "billing_admin")) {
            Sql.execute(owner, "UPDATE outbox_schema_version SET version = '0.3.0'");
        }
        for (String check : List.of("doctor --connector billing", "deploy billing/connector.json --dry-run")) {
            assertThat(shell("outboxctl " + check).awaitExit(0)).contains("SCHEMA_VERSION");
        }
        shell("outboxctl schema apply; outboxctl schema status").awaitExit(0);
    }

    private void uninstall(LocalStack stack) throws Exception {
        String script = Files.readString(folder.resolve("billing/sql/migrations/uninstall.sql"));
        try (Connection owner = login(stack, "billing_admin");
                Statement statement = owner.createStatement()) {
            assertThatThrownBy(() -> statement.execute(script)).hasMessageContaining("slot billing_outbox");
            new ConnectRest(URI.create(connect)).stop("billing");
            await().atMost(TIMEOUT)
                    .until(() -> Sql.isTrue(owner, "SELECT NOT bool_or(active) FROM pg_replication_slots"));

            statement.execute(script);

            assertThat(Sql.texts(owner, "SELECT slot_name FROM pg_replication_slots"))
                    .doesNotContain("billing_outbox");
        }
    }

    private static Connection login(LocalStack stack, String user) throws SQLException {
        return new PostgresAddress(stack.postgres().host(), stack.postgres().port(), "billing", user, "secret")
                .connect();
    }

    private String next(String expected) {
        assertThat(blocks.get(0)).contains(expected);
        return blocks.remove(0);
    }

    private String runNext(String expected) throws Exception {
        return shell(next(expected)).awaitExit(0);
    }

    private LoggedProcess shell(String script) throws IOException {
        return LoggedProcess.start(folder, environment, "bash", "-euc", script);
    }
}
