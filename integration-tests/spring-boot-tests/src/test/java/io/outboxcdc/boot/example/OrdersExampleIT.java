package io.outboxcdc.boot.example;

import com.jayway.jsonpath.JsonPath;
import io.outboxcdc.boot.Program;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Builds a copy of the example outside the checkout, and runs it against {@code outboxctl up}. */
@Tag("full")
class OrdersExampleIT {

    private static final Path HOME = Path.of("../..").toAbsolutePath().normalize();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** Blocks the listener between its effect and its commit while the test holds the lock. */
    private static final String GATE = """
            CREATE FUNCTION orders.gate() RETURNS trigger LANGUAGE plpgsql
                AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NULL; END';
            CREATE TRIGGER gate AFTER INSERT ON orders.reservation
                FOR EACH ROW WHEN (NEW.order_id = 2) EXECUTE FUNCTION orders.gate();
            SELECT pg_advisory_lock(1)""";

    @TempDir
    static Path copy;

    @BeforeAll
    static void build() throws Exception {
        for (String part : List.of("pom.xml", "src")) {
            FileSystemUtils.copyRecursively(
                    HOME.resolve("examples/spring-boot-orders").resolve(part), copy.resolve(part));
        }
        verify(copy);
    }

    private static void verify(Path project) throws Exception {
        try (Program maven = Program.start(
                project,
                Map.of(),
                System.getProperty("maven.home") + "/bin/mvn",
                "-B",
                "-ntp",
                "-Dmaven.repo.local=" + System.getProperty("maven.repo.local"),
                "verify")) {
            maven.assertSucceeds();
            assertThat(maven.output()).containsPattern("Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0");
        }
    }

    @Test
    void keepsTheTraceAndReservesEachOrderOnceAcrossAKill() throws Exception {
        try (Program pipeline =
                Program.start(copy, Map.of(), HOME.resolve("outboxctl").toString(), "up")) {
            String url = pipeline.awaitOutput("JDBC_URL='(.*)'");
            Map<String, String> environment = Map.of(
                    "JDBC_URL",
                    url,
                    "KAFKA_BOOTSTRAP_SERVERS",
                    pipeline.awaitOutput("KAFKA_BOOTSTRAP_SERVERS=(.*)\\n"));
            JdbcTemplate database = new JdbcTemplate(new DriverManagerDataSource(url));

            try (Program first = application(environment);
                    Connection gate = DriverManager.getConnection(url);
                    Statement statement = gate.createStatement()) {
                String port = first.awaitOutput("Tomcat started on port (\\d+) ");
                statement.execute(GATE);
                order(port, 1, 2);
                assertReservedInItsTrace(first, 1);
                await().atMost(Program.PATIENCE)
                        .untilAsserted(() -> assertThat(database.queryForList(
                                        "SELECT concat_ws(' ', event_type, headers ->> 'tracestate', headers ->> 'baggage') FROM outbox",
                                        String.class))
                                .contains("OrderPlaced shop=1 tenant=acme", "StockReserved shop=1 tenant=acme"));
                order(port, 2, 2);
                order(port, 3, 2);
                await().atMost(Program.PATIENCE)
                        .until(() -> !database.queryForList(
                                        "SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND objid = 1 AND NOT granted")
                                .isEmpty());
                first.process().destroyForcibly().waitFor();
            }
            assertThat(reserved(database)).contains(1).doesNotContain(2);

            try (Program second = application(environment)) {
                assertReservedInItsTrace(second, 2);
                await().atMost(Program.PATIENCE).until(() -> reserved(database).containsAll(List.of(2, 3)));
                assertThat(reserved(database)).containsExactlyInAnyOrder(1, 2, 3);
                assertSagaCompletes(second.awaitOutput("Tomcat started on port (\\d+) "));
            }
        }
    }

    /** The second process takes over after the session timeout. A static member would miss a topic created during the restart. */
    private static Program application(Map<String, String> environment) throws IOException {
        return Program.start(
                copy,
                environment,
                Program.JAVA,
                "-jar",
                "target/orders.jar",
                "--server.port=0",
                "--spring.kafka.consumer.properties.session.timeout.ms=10000");
    }

    private static void assertSagaCompletes(String port) throws Exception {
        order(port, 4, 100);
        send(request(port, "/orders/1/cancel").POST(HttpRequest.BodyPublishers.noBody()), 204);

        await().atMost(Program.PATIENCE).untilAsserted(() -> {
            assertThat(JsonPath.<List<String>>read(send(request(port, "/orders"), 200), "$[*].status"))
                    .containsExactly("CANCELLED", "CONFIRMED", "CONFIRMED", "CANCELLED");
            assertThat(send(request(port, "/actuator/inbox"), 200)).contains("warehouse");
            assertThat(send(request(port, "/stock"), 200)).contains("{\"item\":\"book\",\"available\":6}");
        });
    }

    private static void order(String port, int number, int quantity) throws Exception {
        send(
                request(port, "/orders")
                        .header("Content-Type", "application/json")
                        .header("traceparent", "00-" + traceId(number) + "-00f067aa0ba902b7-01")
                        .headers("tracestate", "shop=1", "baggage", "tenant=acme")
                        .POST(HttpRequest.BodyPublishers.ofString(
                                "{\"item\": \"book\", \"quantity\": " + quantity + "}")),
                201);
    }

    private static HttpRequest.Builder request(String port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    private static String send(HttpRequest.Builder request, int status) throws Exception {
        HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return response.body();
    }

    private static void assertReservedInItsTrace(Program application, int number) throws IOException {
        assertThat(application.awaitOutput("(?m)^(.*)Reserved order " + number)).contains(traceId(number));
    }

    private static String traceId(int number) {
        return "4bf92f3577b34da6a3ce929d0e0e473" + number;
    }

    private static List<Integer> reserved(JdbcTemplate database) {
        return database.queryForList("SELECT order_id FROM orders.reservation", Integer.class);
    }
}
