package io.outboxcdc.it.containers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.pipeline.connect.ConnectClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;

import static io.outboxcdc.it.containers.ComposeStack.UP;
import static io.outboxcdc.it.containers.ComposeStack.eventually;
import static io.outboxcdc.it.containers.ComposeStack.shown;
import static org.assertj.core.api.Assertions.assertThat;

/** Starts, uses and stops the Compose stack with the documented commands. */
@Tag("docker")
class ComposeIT {

    private static final Pattern METRIC =
            Pattern.compile("\\b(outbox_slot|outbox_router|kafka_connect|debezium)_[a-z_]+");

    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = new ObjectMapper();

    private static ComposeStack stack;
    private static String firstEvent = "";
    private static String firstLogs = "";

    @BeforeAll
    static void startAsTheReadmeShows() throws Exception {
        stack = new ComposeStack();
        List<String> blocks = DocumentedBlocks.of("README.md", "sh").stream()
                .filter(block -> block.startsWith("docker compose"))
                .toList();
        assertThat(blocks).hasSize(2).startsWith(UP + "\n");

        stack.run(blocks.get(0));
        firstEvent = stack.run(blocks.get(1));
        firstLogs = stack.run("docker compose logs schema connector monitor");
    }

    @AfterAll
    static void endAndLeaveNothing() throws Exception {
        stack.close();
    }

    @Test
    @Tag("ci")
    void theReadmeShowsTheFirstEventWithItsPayloadAndTraceHeader() {
        assertThat(firstEvent)
                .contains(
                        "outbox.event.invoice",
                        "{\"total\": 12.30}",
                        "traceparent: 00-4bf92f3577b34da6a3ce929d0e0e4736");
    }

    @Test
    @Tag("ci")
    void aFirstStartDoesNotMissItsConnectorOrWarnOfARace() {
        assertThat(firstLogs)
                .contains("Connector outbox delivers.")
                .doesNotContain("deployed connector", "no connector", "can hang");
    }

    /** CI omits this, because its load makes connections time out. */
    @Test
    void aHealthyFirstStartLogsNoAlarm() {
        assertThat(firstLogs).doesNotContainPattern("\\b(WARN|WARNING|ERROR|FIRING|RETRYING|WAITING)\\b");
    }

    @Test
    @Tag("ci")
    void outboxctlNeedsNoFlagsInTheMonitorsContainer() {
        eventually(() -> assertThat(stack.run(shown("docker compose exec -T monitor outboxctl verify")))
                .contains("Clean:"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "status",
                "doctor",
                "deadletters list",
                "holds list",
                "inbox list",
                "audit list",
                "maintain",
                "resume",
                "verify --jdbc-url 'jdbc:postgresql://postgres:5432/shop?user=outbox_monitor'"
            })
    void theCommandsThatAlertsNameWorkInTheMonitorsContainer(String command) {
        // A connector that another test has just resumed is not healthy yet.
        eventually(() -> assertThat(stack.run("docker compose exec -T monitor outboxctl " + command))
                .doesNotContain("permission denied"));
    }

    @Test
    @Tag("ci")
    void recoveryWatchesTheSlotWithoutASuperuser() {
        eventually(() -> assertThat(stack.sql("""
                        SELECT DISTINCT usename, usesuper FROM pg_locks JOIN pg_stat_activity USING (pid) JOIN pg_user USING (usename)
                        WHERE locktype = 'advisory' AND state = 'idle' AND usename IN ('postgres', 'outbox_recovery')""")).isEqualTo("outbox_recovery|f"));
    }

    @Test
    @Tag("ci")
    void theApplicationsLoginCanCreateATable() throws Exception {
        OutboxTable shop = new OutboxTable(stack.database());

        shop.execute("CREATE TABLE first_table (id int PRIMARY KEY)");

        assertThat(shop.text("SELECT tableowner FROM pg_tables WHERE tablename = 'first_table'"))
                .isEqualTo("shop");
        shop.execute("DROP TABLE first_table");
    }

    @Test
    @Tag("ci")
    void noContainerHasAnAnonymousVolume() throws Exception {
        String volumes = stack.run(
                "docker inspect -f '{{range .Mounts}}{{.Name}} {{end}}' $(docker compose --profile demo ps -aq)");

        assertThat(volumes.strip().split("\\s+", -1)).allMatch(name -> name.startsWith("outbox-it-"));
    }

    @Test
    void theDemoRunsOnceAndCountsItsEvents() throws Exception {
        assertThat(stack.run("""
                        docker compose run --rm -T demo-writer outboxctl demo --events 10 --exit --bootstrap-servers kafka:9092 \\
                          --jdbc-url 'jdbc:postgresql://postgres:5432/shop?user=shop'""")).contains("outbox.event.order", "10 events: 0 lost, 0 duplicated, 0 out of order");
    }

    @Test
    @Tag("ci")
    void theSpringExampleConfirmsAnOrder(@TempDir Path copy) throws Exception {
        Shell.run("""
                cp -R examples/spring-boot-orders/{pom.xml,src} "$COPY"
                cd "$COPY"
                mvn -B -ntp -q -Dmaven.repo.local="$REPOSITORY" -Dmaven.test.skip package""", Map.of("COPY", copy.toString(), "REPOSITORY", System.getProperty("maven.repository")));

        try (LoggedProcess example = LoggedProcess.start(
                copy,
                Map.of("POSTGRES_PORT", stack.port("POSTGRES"), "KAFKA_PORT", stack.port("KAFKA")),
                LoggedProcess.JAVA,
                "-XX:TieredStopAtLevel=1",
                "-jar",
                "target/orders.jar",
                "--spring.profiles.active=compose",
                "--server.port=0")) {
            String curl = "curl -fsS 127.0.0.1:"
                    + example.awaitOutput("Tomcat started on port (\\d+) ").group(1);
            stack.run(curl + "/orders -H 'Content-Type: application/json' -d '{\"item\":\"book\",\"quantity\":2}'");

            example.awaitUntil(() -> stack.run(curl + "/orders").contains("CONFIRMED"));
            assertThat(stack.run(curl + "/stock")).contains("{\"item\":\"book\",\"available\":8}");
        }
    }

    /** Others pass the restarts below most times, and now and then leave a transaction open for which the worker waits for ever. */
    @Test
    @Tag("ci")
    void theBrokerIsOneThatEndsEveryTransaction() throws Exception {
        eventually(() -> assertThat(stack.run("docker compose logs connector")).contains("Connector outbox delivers."));

        assertThat(stack.run("docker compose logs connector")).doesNotContain("KAFKA_20734");
    }

    @Test
    @Tag("ci")
    void prometheusHasTheRulesAndReachesTheAlertmanager() throws Exception {
        eventually(() -> assertThat(prometheus("rules").findValuesAsText("health"))
                .isNotEmpty()
                .containsOnly("ok"));
        assertThat(prometheus("alertmanagers").at("/activeAlertmanagers")).hasSize(1);
    }

    /** Some metrics come with the first consumer group, so the demo runs. */
    @Test
    void theDemoIsConsumedAndAllMetricsOfTheDashboardsAreThere() throws Exception {
        stack.run(shown("docker compose up -d demo-writer demo-consumer"));

        eventually(
                () -> assertThat(stack.run("docker compose logs demo-consumer")).contains("events handled"));
        eventually(() -> assertThat(texts(prometheus("label/__name__/values"))).containsAll(metricsOfTheDashboards()));

        stack.run("docker compose stop demo-writer demo-consumer");
    }

    @Test
    void aConnectorThatWasChangedStaysSoWhenTheStackIsStartedAgain() throws Exception {
        ConnectClient connect = new ConnectClient(URI.create("http://localhost:" + stack.port("CONNECT")));
        connect.pause("outbox");
        eventually(() -> assertThat(
                        connect.status("outbox").orElseThrow().connector().name())
                .isEqualTo("PAUSED"));

        long before = timesLeftAlone();

        stack.run("docker compose up -d connector prometheus");

        eventually(() -> assertThat(timesLeftAlone()).isGreaterThan(before));
        assertThat(connect.status("outbox").orElseThrow().connector().name()).isEqualTo("PAUSED");
        assertThat(stack.run(shown("docker compose run"))).contains("Connector outbox delivers.");
    }

    /** Each start of the stack looks at the connector, so that of an earlier test does not count. */
    private static long timesLeftAlone() throws Exception {
        return stack.run("docker compose logs connector")
                .lines()
                .filter(line -> line.contains("is unchanged"))
                .count();
    }

    @Test
    @Tag("ci")
    void theMonitorShowsItsPageAndTheSlot() throws Exception {
        assertThat(get("MONITOR", "/")).contains("<html");

        eventually(() -> assertThat(JSON.readTree(get("MONITOR", "/api/status"))
                        .at("/slots/0/state")
                        .asText())
                .isEqualTo("OK"));
    }

    @Test
    void theDocumentedTokenListsDeadLetters() {
        String letters = "localhost:" + stack.port("MONITOR") + "/api/pipeline/letters?pipeline=shop/outbox";

        eventually(
                () -> assertThat(stack.run("curl -fsS -H 'Authorization: Bearer outbox-demo-token' '" + letters + "'"))
                        .startsWith("{"));
    }

    private static Set<String> metricsOfTheDashboards() throws IOException {
        Path folder = TestHome.path().resolve("monitoring/grafana");
        Set<String> metrics = new TreeSet<>();
        for (String dashboard : List.of("outbox-slots.json", "outbox-pipeline.json")) {
            METRIC.matcher(Files.readString(folder.resolve(dashboard)))
                    .results()
                    .map(MatchResult::group)
                    // Only an outbox that a relay publishes has them; this one has a connector.
                    .filter(metric -> !metric.startsWith("outbox_slot_relay_"))
                    // It has a series only while there is a dead letter; ConnectMetricsIT covers that.
                    .filter(metric -> !metric.endsWith("_unresolved_by_reason"))
                    .forEach(metrics::add);
        }
        return metrics;
    }

    private static JsonNode prometheus(String question) throws IOException, InterruptedException {
        return JSON.readTree(get("PROMETHEUS", "/api/v1/" + question)).path("data");
    }

    private static List<String> texts(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false)
                .map(JsonNode::asText)
                .toList();
    }

    private static String get(String part, String path) throws IOException, InterruptedException {
        URI address = URI.create("http://localhost:" + stack.port(part) + path);
        return CLIENT.send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString())
                .body();
    }
}
