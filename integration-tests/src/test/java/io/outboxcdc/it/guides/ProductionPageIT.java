package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.InstalledArchive;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.ServerCertificate;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.sql.fixture.EmbeddedServer;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StartupProgress;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

/** Runs the steps for the files of {@code init} from the archive, on a worker with Kafka's defaults, PostgreSQL 15 with TLS and without a superuser, and Kafka with SASL and ACLs. */
@Tag("full")
@RequiresProgram({"tar", "psql", "openssl", "setsid"})
class ProductionPageIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final PageSteps steps = new PageSteps("docs/how-to/tls-and-kubernetes.md#generated-files");
    private Path folder;
    private Terminal terminal;

    @Test
    void eventsArriveRetentionRunsAndDoctorFindsNoError(@TempDir Path target) throws Exception {
        folder = InstalledArchive.unpack(target).home();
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
            LifecyclePages lifecycle = new LifecyclePages(folder, terminal, stack);

            followTheLinksOfTheIntroduction();
            terminal.type(steps.next("outboxctl init").strip()
                    + " --exactly-once --secure --consumer shipping --secrets-dir /opt/kafka/secrets\n"
                    + "export PGSSLMODE=verify-full PGSSLROOTCERT=/opt/kafka/secrets/ca.pem");
            runAdministratorsScripts(stack, certificate);
            runNext("connect-worker.properties");
            terminal.configureWorker(DocumentedBlocks.of("docs/how-to/install.md#enable-exactly-once", "properties")
                    .get(0));
            Files.writeString(
                    folder.resolve("production/slot-monitor.properties"),
                    "http.port=0\ndatabase.outbox.upkeep.interval=2s\ndatabase.outbox.audit.interval=1s\n",
                    StandardOpenOption.APPEND);
            try (LoggedProcess worker = terminal.startWorker()) {
                assertThat(runNext("outboxctl deploy"))
                        .doesNotContain("SCHEMA_VERSION", "KAFKA_ACL", "slot.name")
                        .endsWith("Connector outbox delivers.\n");
                String start = steps.next("slot-monitor").strip().replaceFirst(" &$", "");
                shell(start + " --check").awaitExit(0);
                assertThat(shell("unset OUTBOX_MONITOR_PASSWORD; " + start + " --check")
                                .awaitExit(1))
                        .contains("OUTBOX_MONITOR_PASSWORD");
                // Before the monitor starts: during its upkeep, the command has nothing to do.
                assertThat(shell("PGUSER=shop_app outboxctl maintain").awaitExit(1))
                        .contains("GRANT ", "TO shop_app;");

                try (LoggedProcess monitor = terminal.service(start)) {
                    deliverAndExpire(stack, monitor);

                    assertThat(runNext("outboxctl doctor"))
                            .doesNotContain("SCHEMA_VERSION", "NOT_CHECKED", "KAFKA_ACL", "RECOVERY_");
                    steps.assertFinished();
                    assertThat(shell("outboxctl status").awaitExit(0)).containsPattern("Audit +HEALTHY");
                    lifecycle.rotatePasswords();
                    recover(stack, 3, () -> recoverUnattended(monitor));
                    upgrade(stack);
                }
                lifecycle.removePipeline();
                assertThat(worker.isAlive()).isTrue();
            }
        }
    }

    private void followTheLinksOfTheIntroduction() throws Exception {
        terminal.type(ReadmeIT.block("export JDBC_URL")
                .replace("PGUSER=postgres", "PGUSER=shop_admin")
                .replace("...", "secret"));
        terminal.type("export PATH=\"$PWD/bin:$PATH\"; sh plugin/install-plugin.sh /opt/kafka/plugins");
        terminal.type(steps.next("openssl").replace("$(openssl rand -hex 16)", "secret"));
        terminal.configureWorker(DocumentedBlocks.of("README.md", "properties").get(0));
    }

    /** The DBA's script, the owner's installation and the Kafka administrator's script. */
    private void runAdministratorsScripts(LocalStack stack, ServerCertificate certificate) throws Exception {
        // Without a terminal, psql reads the passwords from its input.
        shell("export PGHOST=127.0.0.1 PGUSER=postgres PGPORT="
                        + stack.postgres().port() + "; yes secret | setsid -w " + steps.next("dba.sql"))
                .awaitExit(0);
        runNext("outboxctl schema apply");
        assertThat(shell("outboxctl schema apply production --set-passwords --writer shop_app")
                        .awaitExit(0))
                .doesNotContain("GRANT");

        Files.writeString(
                folder.resolve("admin.properties"), SecuredPipeline.text(SecuredPipeline.administrator(certificate)));
        assertThat(terminal.type("outboxctl doctor --exactly-once --kafka-config admin.properties"))
                .contains("Errors: 0.");
        String[] lines = steps.next("kafka-admin.sh").split("\n", 2);
        terminal.typeKafkaTools(lines[0]);
        terminal.type(lines[1]);
        assertThat(shell(
                                "outboxctl doctor --exactly-once --kafka-config production/clients/shipping-consumer.properties")
                        .awaitExit(4))
                .as("with a login that may not read the brokers' settings")
                .contains("NOT_CHECKED");
    }

    private void recoverUnattended(LoggedProcess monitor) {
        // The task starts without its slot, and fails.
        new ConnectClient(terminal.connect(), Optional.empty(), Optional.empty(), TIMEOUT).resume("outbox");
        monitor.awaitOutput(" RECOVERED ");
    }

    private void recover(LocalStack stack, int records, ThrowingCallable recovery) throws Exception {
        assertThat(shell("outboxctl stop").awaitExit(0)).contains("outbox", "max_slot_wal_keep_size");
        UUID missed = UUID.randomUUID();
        try (Topics topics = consumer(stack);
                Connection owner = login(stack, "shop_admin")) {
            await().atMost(TIMEOUT)
                    .until(() -> Sql.isTrue(owner, "SELECT NOT bool_or(active) FROM pg_replication_slots"));
            Sql.execute(owner, "SELECT pg_drop_replication_slot('outbox')");
            Sql.execute(
                    owner,
                    "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES (?, 'invoice', 'missed', '{}')",
                    missed);
            assertThatCode(recovery).doesNotThrowAnyException();

            assertThat(topics.idsOf("outbox.event.invoice")).hasSize(records).contains(missed);
        }
    }

    private Topics consumer(LocalStack stack) throws IOException {
        Map<String, String> client = SecuredPipeline.properties(
                Files.readString(folder.resolve("production/clients/shipping-consumer.properties")));
        client.put("bootstrap.servers", stack.bootstrapServers());
        return new Topics(client, () -> {});
    }

    /** What the page takes for granted: a database with its owner and application. */
    private void prepareSite(LocalStack stack, ServerCertificate certificate) throws Exception {
        OutboxTable server = new OutboxTable(stack.postgres());
        server.execute("CREATE USER shop_admin PASSWORD 'secret'; CREATE USER shop_app PASSWORD 'secret'");
        server.execute("CREATE DATABASE shop OWNER shop_admin");
        server.execute("REVOKE CONNECT ON DATABASE shop FROM PUBLIC");
        server.execute("ALTER USER postgres PASSWORD 'secret'");
        SecuredPipeline.securePostgres(stack.postgres(), certificate);
        terminal = new Terminal(folder, stack);
    }

    private void deliverAndExpire(LocalStack stack, LoggedProcess monitor) throws Exception {
        try (Topics topics = consumer(stack);
                Connection application = login(stack, "shop_app");
                Connection owner = login(stack, "shop_admin")) {
            monitor.awaitUntil(() -> Sql.isTrue(owner, "EXISTS (SELECT FROM outbox_cdc.outbox_audit_mark)"));
            for (int days : List.of(0, 8)) {
                UUID id = UUID.randomUUID();
                Sql.execute(
                        application,
                        "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload, created_at)"
                                + " VALUES (?, 'invoice', ?, '{}', now() - make_interval(days => ?))",
                        id,
                        "age-" + days,
                        days);
                assertThat(topics.await("outbox.event.invoice", id, TIMEOUT).key())
                        .asString()
                        .isEqualTo("age-" + days);
            }
            monitor.awaitUntil(
                    () -> Sql.texts(owner, "SELECT aggregate_id FROM outbox").equals(List.of("age-0")));
        }
    }

    private void upgrade(LocalStack stack) throws Exception {
        try (Connection owner = login(stack, "shop_admin")) {
            Sql.execute(owner, "UPDATE outbox_cdc.outbox_schema_version SET version = '0.3.0'");
        }
        for (String check : List.of("doctor --connector outbox", "deploy production/connector.json --dry-run")) {
            assertThat(shell("outboxctl " + check).awaitExit(0)).contains("SCHEMA_VERSION");
        }
        shell("outboxctl schema apply; outboxctl schema status").awaitExit(0);
    }

    private static Connection login(LocalStack stack, String user) throws SQLException {
        return new PostgresAddress(stack.postgres().host(), stack.postgres().port(), "shop", user, "secret").connect();
    }

    private String runNext(String expected) throws Exception {
        return terminal.type(steps.next(expected));
    }

    private LoggedProcess shell(String script) throws IOException {
        return terminal.start(script);
    }
}
