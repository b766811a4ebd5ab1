package io.outboxcdc.it.guides;

import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.InstalledArchive;
import io.outboxcdc.it.fixture.KafkaScripts;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.ServerCertificate;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.sql.fixture.EmbeddedServer;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StartupProgress;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

/** Runs the installation page's commands from the archive, on a worker with Kafka's defaults, PostgreSQL 15 with TLS and without a superuser, and Kafka with SASL and ACLs. */
@Tag("full")
@RequiresProgram({"tar", "psql", "openssl", "setsid"})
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
        ServerCertificate certificate = ServerCertificate.make(Files.createDirectory(folder.resolve("secrets")));
        try (EmbeddedServer postgres = PostgresVersion.PG15.startForReplication();
                LocalStack stack = LocalStack.start(
                        TestHome.options()
                                .withGivenPostgres(new PostgresAddress(
                                        "127.0.0.1", postgres.port(), "postgres", "postgres", "secret"))
                                .withSize(new StackSize(1, 0))
                                .withBrokerSettings(
                                        SecuredPipeline.broker(certificate),
                                        SecuredPipeline.administrator(certificate)),
                        StartupProgress.SILENT)) {
            prepareSite(stack, certificate);
            LifecyclePages lifecycle = new LifecyclePages(folder, environment, stack);

            runNext("install-plugin.sh");
            runNext("outboxctl init");
            runAdministratorsScripts(stack, certificate);
            runNext("connect-worker.properties");
            Files.writeString(
                    folder.resolve("billing/slot-monitor.properties"),
                    "http.port=0\ndatabase.billing.upkeep.interval=2s\ndatabase.billing.audit.interval=1s\n",
                    StandardOpenOption.APPEND);
            try (LoggedProcess worker = startWorker()) {
                worker.awaitOutput("Finished starting connectors and tasks");
                assertThat(runNext("outboxctl deploy"))
                        .doesNotContain("SCHEMA_VERSION", "KAFKA_ACL", "slot.name")
                        .endsWith("Connector billing delivers.\n");
                String start = next("slot-monitor").strip();
                shell(start + " --check").awaitExit(0);
                assertThat(shell("unset OUTBOX_BILLING_DB_HOST; " + start + " --check")
                                .awaitExit(1))
                        .contains("OUTBOX_BILLING_DB_HOST");
                // Before the monitor starts: during its upkeep, the command has nothing to do.
                assertThat(shell("JDBC_URL=${JDBC_URL/billing_admin/billing_app} outboxctl maintain")
                                .awaitExit(1))
                        .contains("GRANT ", "TO billing_app;");

                try (LoggedProcess monitor = shell("exec " + start)) {
                    deliverAndExpire(stack, monitor);

                    assertThat(runNext("outboxctl doctor"))
                            .doesNotContain("SCHEMA_VERSION", "NOT_CHECKED", "KAFKA_ACL", "RECOVERY_");
                    String watch = next("slot recover --watch");
                    assertThat(blocks).isEmpty();
                    assertThat(shell("outboxctl status").awaitExit(0)).containsPattern("Audit +HEALTHY");
                    lifecycle.rotatePasswords();
                    recover(
                            stack,
                            3,
                            () -> shell("outboxctl slot recover --yes").awaitExit(0));
                    recover(stack, 4, () -> recoverUnattended(watch));
                    upgrade(stack);
                }
                lifecycle.removePipeline();
            }
        }
    }

    /** The DBA's script, the owner's installation and the Kafka administrator's script. */
    private void runAdministratorsScripts(LocalStack stack, ServerCertificate certificate) throws Exception {
        // Without a terminal, psql reads the passwords from its input.
        shell("export PGHOST=127.0.0.1 PGUSER=postgres PGPORT="
                        + stack.postgres().port() + "; yes secret | setsid -w " + next("dba.sql"))
                .awaitExit(0);
        runNext("outboxctl schema apply");
        assertThat(shell("outboxctl schema apply billing --set-passwords --writer billing_app")
                        .awaitExit(0))
                .doesNotContain("GRANT");

        Files.writeString(
                folder.resolve("admin.properties"), SecuredPipeline.text(SecuredPipeline.administrator(certificate)));
        String[] lines = next("kafka-admin.sh").split("\n", 2);
        KafkaScripts.run(
                folder,
                List.of("cd \"$FOLDER\"; " + lines[0]),
                Map.of("FOLDER", folder.toString(), "KAFKA_BOOTSTRAP_SERVERS", stack.bootstrapServers()));
        Files.writeString(folder.resolve("exports"), lines[1], StandardOpenOption.APPEND);
    }

    private void recoverUnattended(String command) throws Exception {
        // The task starts without its slot, and fails.
        new ConnectClient(URI.create(connect), Optional.empty(), Optional.empty(), TIMEOUT).resume("billing");
        try (LoggedProcess service = shell(command.replace("outboxctl", "exec outboxctl"))) {
            service.awaitOutput(" RECOVERED ");
        }
    }

    private void recover(LocalStack stack, int records, ThrowingCallable recovery) throws Exception {
        assertThat(shell("outboxctl stop").awaitExit(0)).contains("billing_outbox", "max_slot_wal_keep_size");
        UUID missed = UUID.randomUUID();
        try (Topics topics = consumer(stack);
                Connection owner = login(stack, "billing_admin")) {
            await().atMost(TIMEOUT)
                    .until(() -> Sql.isTrue(owner, "SELECT NOT bool_or(active) FROM pg_replication_slots"));
            Sql.execute(owner, "SELECT pg_drop_replication_slot('billing_outbox')");
            Sql.execute(
                    owner,
                    "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES (?, 'invoice', 'missed', '{}')",
                    missed);
            assertThatCode(recovery).doesNotThrowAnyException();

            assertThat(topics.idsOf("billing.event.invoice")).hasSize(records).contains(missed);
        }
    }

    private static Topics consumer(LocalStack stack) throws IOException {
        Map<String, String> client = SecuredPipeline.properties(
                Files.readString(folder.resolve("billing/clients/shipping-consumer.properties")));
        client.put("bootstrap.servers", stack.bootstrapServers());
        return new Topics(client, () -> {});
    }

    /** What the page takes for granted: a database with its owner and application, and a worker's minimal configuration. */
    private void prepareSite(LocalStack stack, ServerCertificate certificate) throws Exception {
        OutboxTable server = new OutboxTable(stack.postgres());
        server.execute("CREATE USER billing_admin PASSWORD 'secret'; CREATE USER billing_app PASSWORD 'secret'");
        server.execute("CREATE DATABASE billing OWNER billing_admin");
        server.execute("REVOKE CONNECT ON DATABASE billing FROM PUBLIC");
        server.execute("ALTER USER postgres PASSWORD 'secret'");
        SecuredPipeline.securePostgres(stack.postgres(), certificate);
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
                .replace("/opt/kafka/secrets", folder + "/secrets")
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
        try (Topics topics = consumer(stack);
                Connection application = login(stack, "billing_app");
                Connection owner = login(stack, "billing_admin")) {
            monitor.awaitUntil(() -> Sql.isTrue(owner, "EXISTS (SELECT FROM outbox_audit_mark)"));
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

    private static Connection login(LocalStack stack, String user) throws SQLException {
        return new PostgresAddress(stack.postgres().host(), stack.postgres().port(), "billing", user, "secret")
                .connect();
    }

    private String next(String expected) {
        assertThat(blocks.get(0)).contains(expected);
        return blocks.remove(0)
                .replace("/opt/kafka/secrets", folder + "/secrets")
                .replace("--secure", "--secure --secrets-dir " + folder + "/secrets");
    }

    private String runNext(String expected) throws Exception {
        return shell(next(expected)).awaitExit(0);
    }

    private LoggedProcess shell(String script) throws IOException {
        return LoggedProcess.start(folder, environment, "bash", "-euc", script);
    }
}
