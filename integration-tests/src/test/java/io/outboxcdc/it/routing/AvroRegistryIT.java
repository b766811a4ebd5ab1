package io.outboxcdc.it.routing;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.ConvertedOutbox;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.kafka.RecordText;
import io.outboxcdc.stack.OutboxPipeline;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Runs the settings of the Avro how-to against the real Apicurio registry. */
@Tag("full")
@RequiresProgram("mvn")
class AvroRegistryIT {

    private static final String PAGE = "docs/how-to/write-events.md#avro";
    private static final String FIRST = "{\"n\": 1}";
    private static final String COMPATIBLE = "{\"n\": 2, \"note\": \"confidential\"}";
    private static final String INCOMPATIBLE = "{\"n\": \"confidential\"}";

    @TempDir
    static Path home;

    private static ApicurioRegistry registry;
    private static OutboxPipeline pipeline;
    private static Topics topics;
    private static AvroClient avro;

    @BeforeAll
    static void start() throws Exception {
        registry = new ApicurioRegistry(home);
        pipeline = TestStacks.startWithoutConnector(ApicurioRegistry.withConverter(home));
        topics = new Topics(pipeline.stack().bootstrapServers());
        registry.awaitReady();
        registry.call("POST", "/admin/rules", documented("sh").replaceFirst("(?s).*-d '(.*)'.*", "$1"));
        avro = new AvroClient(documented("properties")
                .strip()
                .lines()
                .map(line -> line.strip().split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
    }

    @AfterEach
    void noRowWasLogged() {
        StackReset.removeConnectors(pipeline.stack().connect());
        assertThat(pipeline.stack().connectProcess().log()).content().doesNotContain("confidential");
    }

    @AfterAll
    static void stop() {
        Stream.of(avro, topics, pipeline, registry).forEach(resource -> Utils.closeQuietly(resource, "test resource"));
    }

    @Test
    void aWritersBytesArriveUnchangedAndItsIncompatibleChangeFailsAtOnce() throws Exception {
        ConvertedOutbox outbox = outbox("written").start("bytea", "");
        String number = "{'name': 'n', 'type': 'int'}";
        byte[] first = avro.serialize(outbox.events(), number, 1);
        byte[] second = avro.serialize(
                outbox.events(),
                number + ", {'name': 'note', 'type': ['null', 'string'], 'default': null}",
                2,
                "confidential");

        assertThat(outbox.assertRebuildsALetter("\\x" + HexFormat.of().formatHex(first)))
                .isEqualTo(first);
        outbox.await(outbox.events(), outbox.insert("a", "\\x" + HexFormat.of().formatHex(second)));

        assertThat(received(outbox)).containsExactlyInAnyOrder(FIRST, FIRST, COMPATIBLE);
        assertThatThrownBy(() -> avro.serialize(outbox.events(), "{'name': 'n', 'type': 'string'}", "x"))
                .extracting(error -> error.getClass().getSimpleName())
                .isEqualTo("RuleViolationException");
    }

    @Test
    void anIncompatibleDocumentBecomesALetterThatCanBeRebuilt() throws Exception {
        ConvertedOutbox outbox = outbox("outbox");
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
        settings.putAll(ConnectorVariant.settings(documented("json")));
        outbox.run(
                "deploy " + Files.writeString(home.resolve("outbox-connector.json"), ConnectorVariant.json(settings)));

        outbox.insert("a", FIRST);
        UUID rejected = outbox.insert("b", INCOMPATIBLE);
        outbox.insert("a", COMPATIBLE);
        outbox.await(outbox.events(), outbox.insert("a", "{\"n\": 3, \"note\": null, \"tags\": [], \"order-id\": 4}"));

        assertThat(received(outbox)).containsExactly(FIRST, COMPATIBLE, "{\"n\": 3, \"order_id\": 4}");
        assertThat(registry.call("GET", artifact(outbox) + "/versions", "")
                        .path("count")
                        .asInt())
                .isEqualTo(3);
        assertThat(Topics.headers(outbox.await(outbox.letters(), rejected)))
                .contains("outbox.error.reason=SCHEMA_REJECTED");
        relaxRule(outbox);
        assertThat(avro.json(outbox.rebuild(rejected, ""))).isEqualTo(INCOMPATIBLE);
    }

    @Test
    void anOutageLongerThanATransactionOnlyDelaysEvenAcrossARestart() throws Exception {
        ConvertedOutbox outbox = outbox("delayed")
                .start(
                        "jsonb",
                        converting()
                                + " producer.override.transaction.timeout.ms=8000 value.converter.apicurio.registry.check-period-ms=600000");
        outbox.await(outbox.events(), outbox.insert("a", FIRST));
        // Otherwise the task would already wait at a heartbeat, with no transaction open.
        await().atMost(Duration.ofMinutes(1))
                .until(() -> !topics.records("__debezium-heartbeat.delayed").isEmpty());
        List<String> expected = new ArrayList<>(List.of(FIRST));
        for (boolean restart : List.of(false, true)) {
            String uncached = "{\"n\": 2, \"restart_" + restart + "\": 1}";
            UUID before = UUID.randomUUID();
            UUID after = UUID.randomUUID();
            registry.refuseConnections();
            try {
                outbox.database()
                        .execute("BEGIN;" + outbox.insertSql(before, "a", FIRST)
                                + outbox.insertSql(UUID.randomUUID(), "a", uncached)
                                + outbox.insertSql(after, "a", FIRST) + "COMMIT");
                outbox.await(outbox.events(), before);
                if (restart) {
                    pipeline.stack().connect().restart(outbox.name(), false);
                }
                // The broker looks for expired transactions every 10 s.
                await().during(Duration.ofSeconds(restart ? 5 : 20))
                        .atMost(Duration.ofMinutes(1))
                        .pollInterval(Duration.ofSeconds(1))
                        .until(() -> topics.records(outbox.events()).size() == expected.size() + 1);
            } finally {
                registry.resume();
            }
            outbox.await(outbox.events(), after);
            expected.addAll(List.of(FIRST, uncached, FIRST));
        }

        assertThat(received(outbox)).isEqualTo(expected);
        assertThat(topics.records(outbox.letters())).isEmpty();
        assertThat(pipeline.stack().connectProcess().log())
                .content()
                .contains("The task ended during an outage")
                .doesNotContain("Graceful stop of task delayed");
    }

    @Test
    void noUnusualDocumentStopsTheEventsAfterIt() throws Exception {
        ConvertedOutbox outbox = outbox("unusual").start("jsonb", converting());
        List<UUID> written = new ArrayList<>();
        for (String document : List.of(
                FIRST,
                "{}",
                "[]",
                "7",
                "'text'",
                "[{'a': 1}]",
                "{'a': [[{'b': 1}]], 'c': [[{'d': 1}]]}",
                "{'int': {'null': {'string': 1}}}",
                "{'payload': {'payload': {}}}",
                "{'größe': {'1st': 1e-400}}",
                "{'deep': ".repeat(60) + 1 + "}".repeat(60),
                "{'" + "x".repeat(20_000) + "': {'y': 1}}",
                FIRST)) {
            written.add(outbox.insert("a", document.replace('\'', '"')));
        }

        outbox.await(outbox.events(), written.get(written.size() - 1));

        assertThat(Stream.of(outbox.events(), outbox.letters()).flatMap(topic -> topics.idsOf(topic).stream()))
                .containsExactlyInAnyOrderElementsOf(written);
    }

    @Test
    void aWrongUrlFailsTheTaskBeforeTheFirstRow() throws Exception {
        ConvertedOutbox outbox = outbox("misdirected");
        ConnectorVariant connector = outbox.connector(converting().replace("/v2", "/v9"));
        connector.createTable(outbox.database(), "jsonb");

        pipeline.stack().connect().put(outbox.name(), connector.json());

        assertThat(outbox.awaitFailure()).contains("OUTPUT_MISCONFIGURED");
    }

    @ParameterizedTest
    @CsvSource({
        "json, ExtJsonConverter, OutboxConnector, true",
        "keyed, AvroConverter, OutboxConnector, true",
        "stock, AvroConverter, io.debezium.connector.postgresql.PostgresConnector, false"
    })
    void lettersAreRebuiltWithApicurioForKeysAndValues(
            String name, String converter, String connector, boolean idInHeader) throws Exception {
        String value = converting().replace("AvroConverter", converter)
                + " value.converter.apicurio.registry.headers.enabled=" + idInHeader;
        ConvertedOutbox outbox = outbox(name)
                .start("jsonb", value + " " + value.replace("value.", "key.") + " connector.class=" + connector);

        outbox.assertRebuildsALetter(COMPATIBLE);

        assertThat(topics.records(outbox.events()))
                .extracting(RecordText::key)
                .containsExactlyInAnyOrder("good", "corrected");
    }

    private static ConvertedOutbox outbox(String name) {
        return new ConvertedOutbox(pipeline.stack(), topics, name).withDeadLetters();
    }

    private static List<String> received(ConvertedOutbox outbox) {
        return topics.records(outbox.events()).stream().map(avro::json).toList();
    }

    private static String artifact(ConvertedOutbox outbox) {
        return "/groups/default/artifacts/" + outbox.events() + "-value";
    }

    private static void relaxRule(ConvertedOutbox outbox) throws IOException, InterruptedException {
        registry.call("POST", artifact(outbox) + "/rules", "{\"type\": \"COMPATIBILITY\", \"config\": \"NONE\"}");
    }

    private static String converting() throws IOException {
        return ConnectorVariant.settings(documented("json")).entrySet().stream()
                .map(Object::toString)
                .collect(Collectors.joining(" "));
    }

    private static String documented(String language) {
        return DocumentedBlocks.of(PAGE, language)
                .get(0)
                .replace("http://registry:8080/apis/registry/v2", registry.url());
    }
}
