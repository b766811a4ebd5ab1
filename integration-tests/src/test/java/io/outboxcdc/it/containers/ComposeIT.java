package io.outboxcdc.it.containers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.ConnectRest;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;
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
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Starts, uses and stops the Compose stack with the documented commands, and checks that killing a container loses no event. */
@Tag("docker")
class ComposeIT {

    private static final String PAGE = "docs/how-to/run-the-stack-in-containers.md";
    private static final String BUILD = "mvn -Dquick -DskipTests package\n";
    private static final Duration RECOVERY = Duration.ofMinutes(3);
    private static final Pattern METRIC =
            Pattern.compile("\\b(outbox_slot|outbox_router|kafka_connect|debezium)_[a-z_]+");

    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = new ObjectMapper();

    private static ComposeStack stack;

    @BeforeAll
    static void startAsThePageShows() throws Exception {
        stack = new ComposeStack();
        try {
            Instant begin = Instant.now();
            stack.run(shown("README.md", BUILD).substring(BUILD.length()));
            stack.run(shown("docker compose exec -T postgres psql"));

            String event = stack.run(shown("docker compose exec -T monitor outboxctl tail"));

            // Printed, not asserted: how long it takes is the machine's.
            System.out.printf(
                    "First event %d s after docker compose up%n",
                    Duration.between(begin, Instant.now()).toSeconds());
            assertThat(event).contains("outbox.event.order", "42", "OrderPlaced");
        } catch (Exception | AssertionError e) {
            String logs = stack.lastWords();
            stack.close();
            throw new AssertionError(logs, e);
        }
    }

    @AfterAll
    static void endAndLeaveNothing() throws Exception {
        stack.close();
    }

    @Test
    @Tag("ci")
    void theCommandOfTheReadmeShowsEventsAndWhatBecameOfThem() throws Exception {
        assertThat(stack.run(shown("README.md", "docker compose run")))
                .contains("outbox.event.order", "10 events: 0 lost, 0 duplicated, 0 out of order");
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

    @Test
    void theRecoveryProfileRepairsADroppedSlot() throws Exception {
        stack.run("docker compose stop connect");
        eventually(
                () -> stack.run(
                        "docker compose exec -T postgres psql -U postgres shop -c \"SELECT pg_drop_replication_slot('outbox')\""));
        UUID missed = new OutboxTable(stack.database()).insert(OutboxRow.of("missed"));

        stack.run("docker compose start connect; docker compose --profile recovery up -d slot-recovery");

        try (Topics topics = new Topics(stack.bootstrapServers())) {
            topics.await("outbox.event.missed", missed, RECOVERY);
            assertThat(topics.idsOf("outbox.event.missed")).containsExactly(missed);
        } finally {
            stack.run("docker compose stop slot-recovery");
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
        ConnectRest connect = new ConnectRest(URI.create("http://localhost:" + stack.port("CONNECT")));
        connect.pause("outbox");
        eventually(
                () -> assertThat(connect.status("outbox").orElseThrow().state()).isEqualTo("PAUSED"));

        long before = timesLeftAlone();

        stack.run(shown("docker compose up -d connector prometheus"));

        eventually(() -> assertThat(timesLeftAlone()).isGreaterThan(before));
        assertThat(connect.status("outbox").orElseThrow().state()).isEqualTo("PAUSED");
        assertThat(stack.run(shown("docker compose run --rm connector"))).contains("Connector outbox delivers.");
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

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "kafka", "connect", "monitor", "prometheus", "alertmanager"})
    void aKilledComponentIsRestartedAndNothingIsLost(String part) throws Exception {
        String before = stack.state(part);

        whileEventsAreWritten(() -> {
            stack.kill(part);
            eventually(() -> assertThat(stack.state(part)).isNotEqualTo(before).contains(" healthy"));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker compose restart connect", "docker compose restart"})
    void aRestartLosesNothing(String restart) throws Exception {
        whileEventsAreWritten(() -> stack.run(restart));
    }

    /** The command that the page shows compares all rows with all records, so those of the tests before count too. */
    private static void whileEventsAreWritten(ThrowingRunnable fault) throws Exception {
        OutboxTable outbox = new OutboxTable(stack.database());
        AtomicBoolean goOn = new AtomicBoolean(true);
        Thread writer = new Thread(() -> {
            for (int count = 0; goOn.get(); count++) {
                try {
                    outbox.insert(OutboxRow.of("shipment").key(Integer.toString(count % 7)));
                } catch (SQLException e) {
                    // The database is down, or was when it committed: what counts is what it has in the end.
                }
            }
        });
        writer.start();
        try {
            fault.run();
        } catch (Throwable e) {
            throw new AssertionError(stack.lastWords(), e);
        } finally {
            goOn.set(false);
            writer.join();
        }

        UUID last = insertWhenItIsUp(outbox);
        try (Topics topics = new Topics(stack.bootstrapServers())) {
            // A client gives up after a minute, and on a busy machine the broker takes longer to start.
            eventually(topics::names);
            topics.await("outbox.event.shipment", last, RECOVERY);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(stack.lastWords(), e);
        }
        assertThat(stack.run(shown("docker compose exec -T monitor outboxctl verify")))
                .contains("Clean:");
    }

    private static UUID insertWhenItIsUp(OutboxTable outbox) {
        return await().atMost(RECOVERY)
                .ignoreExceptions()
                .until(() -> outbox.insert(OutboxRow.of("shipment")), id -> true);
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(RECOVERY)
                .ignoreExceptions()
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(assertion);
    }

    private static String shown(String begin) {
        return shown(PAGE, begin);
    }

    /** The one block of the page that begins so. */
    private static String shown(String page, String begin) {
        List<String> found = DocumentedBlocks.of(page, "sh").stream()
                .filter(block -> block.startsWith(begin))
                .toList();
        assertThat(found).as("blocks of %s that begin with: %s", page, begin).hasSize(1);
        return found.get(0);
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
