package io.outboxcdc.it.sql.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.Databases;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.monitor.SlotMonitor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

/** A real Alertmanager. CI has one; whoever has none sees the test skipped. */
@Tag("full")
class AlertmanagerIT {

    private static final Pattern ADDRESS = Pattern.compile("Listening on\" address=(\\S+)");
    private static final ObjectMapper JSON = new ObjectMapper();

    @RegisterExtension
    final Databases databases = new Databases();

    @TempDir
    private Path folder;

    private final List<JsonNode> notifications = new CopyOnWriteArrayList<>();

    @SuppressWarnings("NullAway.Init") // before each test
    private HttpServer person;

    @SuppressWarnings("NullAway.Init") // before each test
    private Process alertmanager;

    @SuppressWarnings("NullAway.Init") // before each test
    private String url;

    @BeforeEach
    void start() throws Exception {
        Path program = Stream.of("/usr/bin/prometheus-alertmanager", "/usr/local/bin/alertmanager")
                .map(Path::of)
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(Path.of("none"));
        if (!"true".equals(System.getenv("CI"))) {
            assumeThat(program).as("an installed Alertmanager").exists();
        }
        person = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        person.createContext("/", exchange -> {
            notifications.add(JSON.readTree(exchange.getRequestBody().readAllBytes()));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        person.start();
        Files.writeString(folder.resolve("alertmanager.yml"), """
                route:
                  receiver: person
                  group_by: [database]
                  group_wait: 2s
                  group_interval: 1s
                receivers:
                  - name: person
                    webhook_configs:
                      - url: http://127.0.0.1:%d/
                """.formatted(
                        person.getAddress().getPort()));
        launch(program, "127.0.0.1:0");
    }

    private void launch(Path program, String address) throws IOException {
        Path log = folder.resolve("alertmanager.log");
        alertmanager = new ProcessBuilder(
                        program.toString(),
                        "--config.file=" + folder.resolve("alertmanager.yml"),
                        "--storage.path=" + folder.resolve("alertmanager"),
                        "--web.listen-address=" + address,
                        "--cluster.listen-address=")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        url = await("Alertmanager listens")
                .atMost(SOON)
                .until(() -> ADDRESS.matcher(Files.readString(log)).results().findFirst(), Optional::isPresent)
                .map(found -> "http://" + found.group(1))
                .orElseThrow();
    }

    @AfterEach
    void stop() {
        if (alertmanager != null) {
            alertmanager.destroy();
            alertmanager.onExit().join();
            person.stop(0);
        }
    }

    @Test
    void alertmanagerGroupsAlertsByDatabaseAndReportsTheirResolution() throws Exception {
        TestDatabase shop = databases.create(PostgresVersion.PG17);
        TestDatabase stock = databases.create(PostgresVersion.PG17);
        shop.apply();
        stock.run("CREATE TABLE outbox (id uuid)");
        shop.run("SELECT pg_drop_replication_slot('outbox')", "ALTER PUBLICATION outbox DROP TABLE outbox");

        try (SlotMonitor monitor = watch(shop, stock)) {
            assertThat(monitor.url()).isNotNull();
            await().atMost(SOON).untilAsserted(() -> {
                assertThat(told("shop", "firing")).contains("OutboxSlotMissing", "OutboxPublicationBroken");
                assertThat(told("stock", "firing")).contains("OutboxSlotMissing");
            });
            assertThat(notifications)
                    .allSatisfy(one -> assertThat(
                                    one.path("groupLabels").path("database").asText())
                            .isIn("shop", "stock"));
            assertThat(notifications.toString())
                    .contains("there is no logical slot outbox", "react-to-a-slot-alert.md#outboxslotmissing");

            shop.run("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(told("shop", "resolved")).contains("OutboxSlotMissing"));
            assertThat(told("stock", "resolved")).isEmpty();
        }
    }

    /** It gathers alerts before it tells them, and forgets those that are over by then. */
    @Test
    void anAlertThatResolvedBeforeAlertmanagerStartedIsStillDelivered() throws Exception {
        Path program = Path.of(alertmanager.info().command().orElseThrow());
        alertmanager.destroy();
        alertmanager.onExit().join();
        TestDatabase shop = databases.create(PostgresVersion.PG17);
        shop.apply();
        shop.run("SELECT pg_drop_replication_slot('outbox')");

        try (SlotMonitor monitor = watch(shop, shop)) {
            await().atMost(SOON).until(() -> firing(monitor).contains("OutboxSlotMissing"));
            shop.run("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
            await().atMost(SOON).until(() -> !firing(monitor).contains("OutboxSlotMissing"));

            launch(program, url.replace("http://", ""));

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(told("shop", "firing")).contains("OutboxSlotMissing"));
            assertThat(notifications.toString()).contains("It ended at");
        }
    }

    private static String firing(SlotMonitor monitor) throws IOException {
        return TestMonitors.detail(monitor.url()).required("alerts").toString();
    }

    /** The names of alerts that a person was told of, with this status. */
    private List<String> told(String database, String status) {
        return notifications.stream()
                .filter(one -> one.path("groupLabels").path("database").asText().equals(database))
                .flatMap(one -> StreamSupport.stream(one.path("alerts").spliterator(), false))
                .filter(alert -> alert.path("status").asText().equals(status))
                .map(alert -> alert.path("labels").path("alertname").asText())
                .toList();
    }

    private SlotMonitor watch(TestDatabase shop, TestDatabase stock) throws Exception {
        return TestMonitors.start(
                folder,
                Map.of(),
                List.of(
                        "sample.interval=500ms",
                        "databases=shop,stock",
                        "database.shop.jdbc.url=" + url(shop),
                        "database.shop.slots=outbox",
                        "database.stock.jdbc.url=" + url(stock),
                        "database.stock.slots=outbox",
                        "alert.incidents=off",
                        "alert.alertmanager.url=" + url,
                        "alert.resolve.after=1s"));
    }

    private static String url(TestDatabase database) {
        return database.url("outbox_monitor").replaceAll("\\?.*", "");
    }
}
