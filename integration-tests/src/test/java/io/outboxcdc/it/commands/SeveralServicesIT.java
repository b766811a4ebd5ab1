package io.outboxcdc.it.commands;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.client.inbox.InboxConsumer;
import io.outboxcdc.it.fixture.GeneratedSql;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StartupProgress;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Three services from {@code outboxctl init}, one for each format, on one server, one worker and one monitor. */
@Tag("full")
@SuppressWarnings("NullAway.Init") // before all tests
class SeveralServicesIT {

    private static final Duration SOON = Duration.ofMinutes(1);
    private static final PipelineNames SHOP = PipelineNames.of("shop");
    private static final PipelineNames BILLING =
            PipelineNames.of("billing").withOutbox(new TableName("Billing EU", "Events"));
    private static final PipelineNames MAIL = PipelineNames.of("mail-out").withOutbox(new TableName("mail", "order"));
    private static final Map<String, String> ENVIRONMENT = new HashMap<>();

    @TempDir
    private static Path folder;

    private static LocalStack stack;
    private static Topics topics;

    @BeforeAll
    static void start() throws Exception {
        stack = LocalStack.start(TestHome.options(), StartupProgress.SILENT);
        topics = new Topics(stack.bootstrapServers());
        ENVIRONMENT.put("CONNECT_URL", stack.connectUrl().toString());
        ENVIRONMENT.put("KAFKA_BOOTSTRAP_SERVERS", stack.bootstrapServers());
        install(SHOP, "--format=json", "--exactly-once");
        install(BILLING, "--format=bytes", "--schema=Billing EU", "--table=Events", "--exactly-once");
        install(MAIL, "--format=cloudevents", "--table=mail.order");
    }

    @AfterAll
    static void stop() {
        topics.close();
        stack.close();
    }

    @Test
    void eachFormatIsDeliveredToItsServicesTopics() throws Exception {
        assertThat(publish(SHOP, "{\"n\": 1}").value()).asString(UTF_8).isEqualTo("{\"n\": 1}");
        assertThat(publish(BILLING, "\\x00ff").value()).containsExactly(0, -1);
        ConsumerRecord<byte[], byte[]> cloudEvent = publish(MAIL, "{}");
        assertThat(Topics.header(cloudEvent, "ce_source")).isEqualTo("/mail-out");
        assertThat(Topics.header(cloudEvent, "ce_type")).isEqualTo("Placed");
    }

    @Test
    void noServiceCanReadOrWriteAnothersEvents() {
        Map.of(SHOP, BILLING, BILLING, SHOP).forEach((service, other) -> {
            for (String role : List.of("app", "maintenance", "cdc", "monitor")) {
                for (String sql :
                        List.of("SELECT id FROM " + other.outbox().sql(), insert(other, UUID.randomUUID(), "{}"))) {
                    assertThatThrownBy(() -> new OutboxTable(login(other, service.role(role))).execute(sql))
                            .hasMessageContaining("permission denied");
                }
            }
        });
    }

    @Test
    void oneMonitorWatchesAndMaintainsAllServices() throws Exception {
        Set<String> lines = new LinkedHashSet<>(List.of(
                "databases=shop,billing,mail-out",
                "http.port=0",
                "sample.interval=1s",
                "state.file=" + folder.resolve("state"),
                "database.billing.upkeep.interval=1s"));
        for (PipelineNames service : List.of(SHOP, BILLING, MAIL)) {
            Files.readAllLines(folder.resolve(service.name()).resolve("slot-monitor.properties")).stream()
                    .filter(line -> line.matches("#?(database|connect)\\..*"))
                    .forEach(line -> lines.add(line.replace("#", "")));
        }
        Path file = Files.write(folder.resolve("monitor.properties"), lines);
        publish(BILLING, "expired");
        new OutboxTable(admin(BILLING)).execute("UPDATE " + BILLING.outbox().sql() + " SET created_at = '2020-01-01'");

        try (SlotMonitor monitor = TestMonitors.start(file, ENVIRONMENT);
                Connection billing = admin(BILLING).connect()) {
            await().atMost(SOON).ignoreException(IOException.class).untilAsserted(() -> {
                try (InputStream status =
                                monitor.url().resolve("api/status").toURL().openStream();
                        ResultSet events = billing.createStatement()
                                .executeQuery("SELECT FROM " + BILLING.outbox().sql())) {
                    assertThat(new ObjectMapper().readTree(status).path("slots").findValuesAsText("state"))
                            .containsExactly("OK", "OK", "OK");
                    assertThat(events.next()).as("expired events remain").isFalse();
                }
            });
        }
    }

    @Test
    void maintainTakesTheTable() throws Exception {
        String url = login(BILLING, BILLING.role("maintenance")).jdbcUrl();

        Outboxctl withoutTable = Outboxctl.start("maintain", "--jdbc-url", url);

        assertThat(withoutTable.awaitExit(SOON)).isOne();
        assertThat(withoutTable.errors()).contains("--table");
        succeed("maintain", "--jdbc-url", url, "--table", BILLING.outbox().toString());
    }

    @Test
    void aConsumerStoresAndRetriesInItsOwnInbox() throws Exception {
        publish(SHOP, "{}");
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(login(BILLING, BILLING.role("app")).jdbcUrl());
        Set<String> seen = ConcurrentHashMap.newKeySet();
        try (InboxConsumer consumer = InboxConsumer.builder("billing", source, (connection, message) -> {
                    if (seen.add(message.id())) {
                        throw new IllegalStateException("first attempt");
                    }
                })
                .table(new TableName("Billing EU", "inbox"))
                .topics("shop.event.Order")
                .kafka("bootstrap.servers", stack.bootstrapServers())
                .build()) {
            new Thread(consumer).start();

            await().atMost(SOON).until(() -> consumer.counts().handled() > 0);
            assertThat(consumer.counts().databaseTroubles()).isZero();
        }
    }

    private static void install(PipelineNames service, String... options) throws Exception {
        Path files = folder.resolve(service.name());
        List<String> init = new ArrayList<>(List.of("init", files.toString(), "--name", service.name()));
        init.addAll(List.of(options));
        Outboxctl.run(Map.of("JDBC_URL", admin(service).jdbcUrl(), "PGSSLMODE", "disable"), init.toArray(String[]::new))
                .expect(0);
        new OutboxTable(stack.postgres()).execute("CREATE DATABASE " + service.slot());
        OutboxTable database = new OutboxTable(admin(service));
        if (!service.equals(SHOP)) {
            database.execute("DROP SCHEMA public");
        }
        try (Connection connection = admin(service).connect()) {
            GeneratedSql.scripts(files).applyTo(connection);
        }
        database.execute("""
                ALTER ROLE %1$scdc PASSWORD '%2$s'; ALTER ROLE %1$smonitor PASSWORD '%2$s';
                CREATE USER %1$sapp PASSWORD '%2$s' IN ROLE %1$swriter, %3$s;
                CREATE USER %1$smaintenance PASSWORD '%2$s' IN ROLE %1$sowner""".formatted(service.role(""), stack.cdcPassword(), service.inboxRole("consumer")));
        String prefix = "OUTBOX_" + service.name().toUpperCase(Locale.ROOT).replace('-', '_') + "_";
        ENVIRONMENT.put(prefix + "MONITOR_PASSWORD", stack.cdcPassword());
        ENVIRONMENT.put(prefix + "MAINTENANCE_PASSWORD", stack.cdcPassword());

        succeed(
                "deploy",
                files.resolve("connector.json").toString(),
                "--set=database.password=${env:OUTBOX_DB_PASSWORD}",
                "--connect-url",
                stack.connectUrl().toString(),
                "--bootstrap-servers",
                stack.bootstrapServers(),
                "--jdbc-url",
                admin(service).jdbcUrl());
    }

    private static void succeed(String... arguments) throws Exception {
        Outboxctl.start(arguments).expect(0, SOON.multipliedBy(3));
    }

    private static ConsumerRecord<byte[], byte[]> publish(PipelineNames service, String payload) throws SQLException {
        UUID id = UUID.randomUUID();
        new OutboxTable(login(service, service.role("app"))).execute(insert(service, id, payload));
        return topics.await(service.name() + ".event.Order", id, SOON);
    }

    private static String insert(PipelineNames service, UUID id, String payload) {
        return "INSERT INTO %s (id, aggregate_type, aggregate_id, event_type, payload) VALUES ('%s', 'Order', '7', 'Placed', '%s')"
                .formatted(service.outbox().sql(), id, payload);
    }

    private static PostgresAddress admin(PipelineNames service) {
        return login(service, stack.postgres().user())
                .withPassword(stack.postgres().password());
    }

    private static PostgresAddress login(PipelineNames service, String user) {
        return new PostgresAddress(
                stack.postgres().host(), stack.postgres().port(), service.slot(), user, stack.cdcPassword());
    }
}
