package io.outboxcdc.it.commands;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("full")
class DoctorCommandIT extends OnSharedPipeline {

    private static final String TOPIC = "outbox.dead-letter";

    private final Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() throws Exception {
        deployConnector();

        kafka().createTopic(TOPIC, Map.of());
    }

    @Test
    @Tag("smoke")
    void theLocalStackIsHealthyAndDeliversProbes() throws Exception {
        assertThat(doctor().path("status").asText()).isEqualTo("ok");
        assertThat(doctor("--probe").at("/probe/topic").asText())
                .as("new topic")
                .isEqualTo("outbox.event.probe");
        assertThat(doctor("--probe").at("/probe/topic").asText())
                .as("existing topic")
                .isEqualTo("outbox.event.probe");
        assertThat(doctor("--connector=other").at("/findings/0/code").asText()).isEqualTo("CONNECTOR_MISSING");
    }

    @Test
    void theDatabaseIsCheckedWhileConnectIsDown() throws Exception {
        HttpServer down = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        down.createContext("/", HttpExchange::close);
        down.start();
        apply("sql", "ALTER PUBLICATION outbox SET (publish = 'truncate')");
        try {
            assertThat(doctor("--connect-url=127.0.0.1:" + down.getAddress().getPort())
                            .findValuesAsText("code"))
                    .contains("KAFKA_CONNECT", "PUBLICATION_WITHOUT_INSERTS")
                    .doesNotContain("SLOT_ACTIVE");
        } finally {
            down.stop(0);
            apply("sql", "ALTER PUBLICATION outbox SET (publish = 'insert')");
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "/doctor-breakages.csv", delimiter = '|')
    void namesTheCauseAndItsFixWorks(String code, String kind, String breakage) throws Exception {
        apply(kind, breakage);

        String fix = await().atMost(SOON)
                .until(() -> fix(code, kind), Optional::isPresent)
                .orElseThrow();

        Matcher action = Pattern.compile(
                        "(ALTER|REVOKE|SET LOCAL) .*?;(?! ALTER)|(?<=run )outboxctl \\w+|(?<=Set )\\S+=\\w+|(?<=^Set it to |^Use |topics: Use )\\S+(?=\\.$)")
                .matcher(fix);
        assertThat(action.find()).as(fix).isTrue();
        apply(
                kind,
                kind.equals("setting") && !action.group().contains("=") ? code + "=" + action.group() : action.group());
        await().atMost(SOON).untilAsserted(() -> {
            JsonNode result = examine(kind);
            assertThat(result.findValuesAsText("code")).doesNotContain(code);
            assertThat(result.path("status").asText()).as(result.toString()).isEqualTo("ok");
        });
    }

    private void apply(String kind, String change) throws Exception {
        String[] pair = change.split("=", 2);
        switch (kind) {
            case "sql" -> new OutboxTable(pipeline.stack().postgres()).execute(change);
            case "setting" -> settings.putAll(Map.of(pair[0], pair[1], "accept.unsafe.settings", pair[0]));
            case "topic" -> kafka().configure(TOPIC, pair[0], pair[1]);
            default -> control(change);
        }
    }

    private static void control(String pathOrCommand) throws Exception {
        if (pathOrCommand.startsWith("/")) {
            new ConnectClient(pipeline.stack().connectUrl(), Optional.empty(), Optional.empty(), SOON)
                    .send("PUT", pathOrCommand);
        } else {
            Outboxctl.startWith(environment(), pathOrCommand.replace("outboxctl ", ""))
                    .expect(0, SOON);
        }
    }

    private Optional<String> fix(String code, String kind) throws Exception {
        return examine(kind).findParents("code").stream()
                .filter(finding -> finding.path("code").asText().equals(code))
                .map(finding -> finding.path("fix").asText())
                .findFirst();
    }

    /** Settings are broken in a file only: deploying them would drop the slot that the other cases need. */
    private JsonNode examine(String kind) throws Exception {
        settings.put("database.user", "outbox_cdc");
        Path file = Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(settings));
        return kind.equals("connect") ? doctor("--probe=resumed") : doctor("--connector-config=" + file);
    }

    private static Map<String, String> environment() {
        PostgresAddress postgres = pipeline.stack().postgres();
        return Map.of(
                "JDBC_URL",
                TestStacks.jdbcUrl(postgres) + "?user=" + postgres.user(),
                "PGPASSWORD",
                postgres.password(),
                "CONNECT_URL",
                pipeline.stack().connectUrl().toString(),
                "KAFKA_BOOTSTRAP_SERVERS",
                pipeline.stack().bootstrapServers());
    }

    private static JsonNode doctor(String... more) throws Exception {
        CommandResult run = Outboxctl.startWith(
                        environment(),
                        Stream.concat(Stream.of("doctor", "--output=json"), Stream.of(more))
                                .toArray(String[]::new))
                .awaitResult(SOON);
        JsonNode result = run.json();
        assertThat(run.exitCode())
                .as(run.everything())
                .isEqualTo(result.path("status").asText().equals("ok") ? 0 : 3);
        return result;
    }
}
