package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DiscoveredPipelines;
import io.outboxcdc.it.fixture.MockConnect;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.PgBouncer;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.pipeline.binding.FoundCluster;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.binding.PipelineIdentity;
import io.outboxcdc.pipeline.binding.RecordedCluster;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ServerIdentity;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.replication.PGReplicationStream;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static io.outboxcdc.it.fixture.DiscoveredPipelines.eventually;
import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** What the database and a worker's answer show about a program's addresses. {@code TwoEnvironmentsIT} has real Kafka clusters. */
@Tag("full")
class WrongAddressIT extends EachPostgresVersion {

    private static final String CHANGES = "(POST|PUT|PATCH|DELETE) /connectors/.*";

    @AutoClose
    private final MockConnect connect = new MockConnect();

    @TempDir
    private Path folder;

    WrongAddressIT() throws IOException {}

    @BeforeEach
    void install() throws SQLException {
        database.apply();
    }

    @Test
    void aNamedConnectorOfAnotherServerIsNeitherBelievedNorChanged() throws Exception {
        connect.put("outbox", settings(), "FAILED", Map.of("lsn", 1000, "lsn_commit", 1000, "outbox_system_id", "7"));
        connect.validateHost(List.of("2020-01-01T00:00:00Z primary " + database.name()), List.of());

        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, named(), "action.stop=on")) {
            monitor.awaitSamples(5);

            assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
            assertThat(database.one("SELECT count(*) FROM outbox_audit_state")).isEqualTo("0");
            assertThat(monitor.alerts()).doesNotContain("OutboxOffsetGap", "OutboxTaskFailed");
            assertThat(monitor.notices()).contains(connect.url(), "2020-01-01", "--connect-url");
            assertThat(monitor.detail().path("verdict").asText()).isNotEqualTo("HEALTHY");
        }
        assertThat(Outboxctl.run(named(), "status").expect(1).errors()).contains(connect.url(), "2020-01-01");
        // Writers need their partitions whatever Connect says.
        assertThat(Outboxctl.run(named(), "maintain").expect(0).errors()).contains(connect.url(), "2020-01-01");
        assertThat(connect.requests(CHANGES)).isEmpty();
    }

    @Test
    void deployDoesNotReplaceTheRunningConnectorOfAnotherServer() throws Exception {
        connect.put("outbox", settings(), "RUNNING", Map.of());
        connect.validateHost(List.of("2020-01-01T00:00:00Z primary " + database.name()), List.of());
        connect.forbid(CHANGES);

        for (String host : List.of("postgres", "production")) {
            Map<String, String> settings = settings();
            settings.put("database.hostname", host);
            Path file = Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(settings));

            assertThat(Outboxctl.run(named(), "deploy", file.toString())
                            .expect(1)
                            .errors())
                    .contains("DATABASE_MISMATCH", "2020-01-01");
        }
        assertThat(connect.requests(CHANGES)).isEmpty();
    }

    @Test
    void aStandbysConnectorIsThePipelinesOwn() throws Exception {
        connect.put("outbox", settings(), "FAILED", Map.of());
        connect.validateHost(List.of("2020-01-01T00:00:00Z standby " + database.name()), List.of());

        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, named())) {
            eventually(() -> assertThat(connect.requests(CHANGES)).contains("POST /connectors/outbox/restart"));
            assertThat(monitor.notices()).doesNotContain("--connect-url");
        }
    }

    @Test
    void aMonitorOfTheWrongDatabaseNamesTheConnectors() throws Exception {
        connect.put("outbox", settings(), "FAILED", Map.of());
        database.run("SELECT pg_drop_replication_slot('outbox')");
        String[] flags = {
            "--jdbc-url",
            database.url("postgres").replace("/" + database.name(), "/postgres"),
            "--connect-url",
            connect.url()
        };

        connect.validateHost(List.of(ownIdentity()), List.of());
        assertThat(TestMonitors.once(folder, 4, flags))
                .contains(database.name(), "--jdbc-url")
                .doesNotContain("HEALTHY");

        Map<String, String> environment = Map.of("JDBC_URL", flags[1], "CONNECT_URL", connect.url());
        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment)) {
            assertThat(monitor.detail().path("verdict").asText()).isEqualTo("UNKNOWN");
            assertThat(TestMonitors.page(monitor.monitor().url(), "metrics")).containsPattern("connect_up\\{.*} 0");
        }

        // On a shared Connect cluster, another server's pipeline is another team's.
        connect.validateHost(List.of("2020-01-01T00:00:00Z primary " + database.name()), List.of());
        assertThat(TestMonitors.once(folder, 0, flags)).doesNotContain("2020-01-01");
    }

    @Test
    @RequiresProgram("pgbouncer")
    void theRecoveryServiceSaysAtItsStartThatAPoolerRefusesReplication() throws Exception {
        connect.put("outbox", settings(), "RUNNING", Map.of());
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        String entry = "%1$s = host=127.0.0.1 port=%2$d dbname=%1$s user=postgres pool_size=9";
        Process pooler = PgBouncer.start(
                folder, port, entry.formatted(database.name(), database.port()), "session", "extra_float_digits");
        try (Connection client = database.replicate("outbox_cdc");
                PGReplicationStream stream = TestDatabase.outboxStream(client).start()) {
            eventually(() -> assertThat(Files.readString(folder.resolve("log"))).contains("listening on"));

            assertThat(firstReport(database.url("postgres"))).contains("STREAMING");
            assertThat(firstReport(database.url("postgres").replace(":" + database.port(), ":" + port)))
                    .contains("WAITING", "replication connection");
        } finally {
            pooler.destroy();
        }
    }

    @Test
    void aReceiptNamesTheClusterUntilThePrintedStatementRecordsAMove() throws Exception {
        assertThat(compare("outbox", "B")).isEmpty();
        deliverTo("A");

        assertThat(compare("outbox", "A")).isEmpty();
        assertThat(compare("billing_outbox", "B")).isEmpty();
        Misdirection wrong = compare("outbox", "B's").orElseThrow();
        assertThat(wrong.message()).contains("cluster A", "cluster B's", "staging:9092", "--bootstrap-servers");

        obey(wrong);
        assertThat(compare("outbox", "B's")).isEmpty();
        assertThat(compare("outbox", "C")).isPresent();
    }

    @Test
    void aTaskThatHasTriedANewClusterOrAVoidReceiptAllowsThatCluster() throws Exception {
        deliverTo("A");
        database.run("UPDATE outbox_slot SET receipt = receipt || '{\"loss_cluster\": \"B\"}'");
        assertThat(compare("outbox", "B")).isEmpty();

        deliverTo("");
        assertThat(compare("outbox", "B")).isEmpty();

        deliverTo("A");
        database.run("UPDATE outbox_slot SET delivered_lsn = delivered_lsn + 8");
        assertThat(compare("outbox", "B")).isEmpty();

        deliverTo("A");
        database.run("UPDATE outbox_slot SET registered_at = clock_timestamp()");
        assertThat(compare("outbox", "B")).isEmpty();

        database.run("ALTER TABLE outbox_slot DROP receipt CASCADE, DROP delivered_at CASCADE");
        assertThat(compare("outbox", "B")).isEmpty();
    }

    @Test
    void theRecordOfWhicheverPublishesTheOutboxCounts() throws Exception {
        deliverTo("A");
        database.apply(SqlScripts.bundled().with("outbox.polling", "on"));
        database.run(
                "ALTER TABLE outbox_shard ADD IF NOT EXISTS kafka_cluster text",
                "UPDATE outbox_shard SET kafka_cluster = 'B'");
        assertThat(compare("outbox", "B")).isPresent();

        database.run("ALTER TABLE outbox ALTER published_at DROP DEFAULT");
        assertThat(compare("outbox", "B")).isEmpty();
        obey(compare("outbox", "A").orElseThrow());
        assertThat(compare("outbox", "A")).isEmpty();

        database.run("ALTER TABLE outbox_shard DROP kafka_cluster");
        assertThat(compare("outbox", "C")).isEmpty();
    }

    @Test
    void aClusterOfTheSameIdMustHaveOneOfTheRecordedTopics() throws Exception {
        deliverTo("A");
        String record = "UPDATE outbox_slot SET receipt = receipt || '{\"topics\": {\"orders\": \"X 0:3:1:0\"%s}}'";
        database.run(record.formatted(""));
        assertThat(compare("outbox", "A", "X")).isEmpty();

        database.run(record.formatted(", \"heartbeats\": \"Y 0:9:1:0\", \"unchecked\": \" 0:1:0:-1\""));
        assertThat(compare("outbox", "A", "X")).isEmpty();
        obey(compare("outbox", "A", "X", "Y").orElseThrow());
        assertThat(compare("outbox", "A", "X", "Y")).isEmpty();

        database.run("RESET ROLE");
        database.apply(SqlScripts.bundled().with("outbox.polling", "on"));
        database.run(
                "ALTER TABLE outbox ALTER published_at DROP DEFAULT",
                "UPDATE outbox_shard SET kafka_cluster = 'A', kafka_topics = '{\"outbox.relay\": \"Z\"}'");
        assertThat(compare("outbox", "A")).isEmpty();
        obey(compare("outbox", "A", "Z").orElseThrow());
        assertThat(compare("outbox", "A", "Z")).isEmpty();
    }

    private void obey(Misdirection wrong) throws SQLException {
        database.run("SET ROLE outbox_owner; " + wrong.fix().replaceAll(".*(UPDATE .*;).*", "$1"));
    }

    private void deliverTo(String cluster) throws SQLException {
        database.run("""
                UPDATE outbox_slot SET delivered_lsn = registered_lsn, delivered_at = clock_timestamp(),
                    receipt = jsonb_build_object('connector', 'outbox', 'cluster', '%s', 'lsn', registered_lsn)""".formatted(cluster));
    }

    private Optional<Misdirection> compare(String slot, String cluster, String... absentTopicIds) throws SQLException {
        try (Connection connection = database.connect("outbox_monitor")) {
            return RecordedCluster.read(connection, List.of(slot), List.of(TableName.parse("outbox")))
                    .flatMap(recorded -> PipelineIdentity.ofKafka(
                            recorded,
                            new FoundCluster(cluster, Set.of(absentTopicIds)),
                            Map.of("bootstrap.servers", "staging:9092")));
        }
    }

    private String firstReport(String jdbcUrl) throws Exception {
        Map<String, String> environment = named();
        environment.put("JDBC_URL", jdbcUrl);
        // Without a receipt, the service does not contact Kafka.
        environment.put("KAFKA_BOOTSTRAP_SERVERS", connect.url().replace("http://", ""));
        Outboxctl service = Outboxctl.startWith(environment, "slot", "recover", "--watch");
        try {
            service.awaitLine("STREAMING|WAITING|RETRYING", SOON);
            return service.output();
        } finally {
            service.interrupt();
        }
    }

    private String ownIdentity() throws SQLException {
        try (Connection connection = database.connect()) {
            return ServerIdentity.read(connection).encode();
        }
    }

    private Map<String, String> settings() {
        Map<String, String> settings = ConnectorVariant.shipped("minimal/outbox-connector.json");
        settings.putAll(Map.of("database.hostname", "postgres", "database.dbname", database.name()));
        return settings;
    }

    private Map<String, String> named() {
        return new HashMap<>(Map.of(
                "JDBC_URL", database.url("postgres"), "CONNECT_URL", connect.url(), "OUTBOX_CONNECTOR", "outbox"));
    }
}
