package io.outboxcdc.it.routing;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.InstalledArchive;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Writer, publisher and consumer each run under the OpenTelemetry Java agent, which exports spans to their logs. */
@Tag("full")
@RequiresProgram("tar")
@TestMethodOrder(MethodOrderer.MethodName.class)
class TracingAgentIT extends OperatedPipeline {

    private static final String AGENT_VERSION = "2.34.0";
    private static final String PROPAGATION = "OTEL_INSTRUMENTATION_KAFKA_PRODUCER_PROPAGATION_ENABLED";

    // OTLP span kinds.
    private static final int SERVER = 2;
    private static final int CLIENT = 3;
    private static final int PRODUCER = 4;
    private static final int CONSUMER = 5;

    @TempDir
    private static Path folder;

    private static String agent;
    private static LoggedProcess writer;
    private static LoggedProcess consumer;

    @BeforeAll
    static void startServices() throws Exception {
        pipeline.stack().connectProcess().stop();
        String name = "opentelemetry-javaagent-" + AGENT_VERSION;
        agent = Releases.fetch(
                        name, "copy", "artifact=io.opentelemetry.javaagent:opentelemetry-javaagent:" + AGENT_VERSION)
                + "/" + name + ".jar";
        writer = service("writer");
        consumer = service("consumer");
    }

    @AfterAll
    static void stopServices() {
        Stream.of(writer, consumer).filter(Objects::nonNull).forEach(LoggedProcess::close);
    }

    @Test
    void theConnectorKeepsTheTraceWithTheSettingOfTheImageAndWarnsWithoutIt() throws Exception {
        assertThat(TestHome.path().resolve("smt-outbox-router/Dockerfile"))
                .content()
                .contains("\nENV " + PROPAGATION + "=false\n");
        assertThat(TestHome.path().resolve("connector-configs/strimzi/kafka-connect.yml"))
                .content()
                .containsPattern("- name: " + PROPAGATION + "\\s+value: \"false\"");
        try (LoggedProcess worker = worker(Map.of(PROPAGATION, "false"))) {
            worker.awaitUntil(connect()::isReady);
            pipeline.deployConnector();

            assertOneTrace(worker, "first");
            assertOneTrace(worker, "retried");
            assertThat(worker.log()).doesNotContain("TRACE_REPLACED");
        }
        try (LoggedProcess worker = worker(Map.of())) {
            String trace = placeOrder("replaced");

            assertThat(Topics.header(published(worker, "order", "replaced"), "traceparent"))
                    .doesNotContain(trace);
            assertThat(worker.log()).contains("TRACE_REPLACED", PROPAGATION + "=false");
        }
    }

    private static LoggedProcess worker(Map<String, String> agentSettings) throws IOException {
        LocalStack stack = pipeline.stack();
        Map<String, String> variables = traced(agentSettings);
        variables.putAll(Map.of(
                "OUTBOX_DB_HOST",
                stack.postgres().host(),
                "OUTBOX_DB_PORT",
                String.valueOf(stack.postgres().port()),
                "OUTBOX_DB_NAME",
                stack.postgres().database(),
                "OUTBOX_DB_USER",
                LocalStack.CDC_USER,
                "OUTBOX_DB_PASSWORD",
                stack.cdcPassword()));

        return LoggedProcess.start(
                folder,
                variables,
                LoggedProcess.JAVA,
                "-Dlog4j2.level=WARN",
                "-cp",
                TestHome.path() + "/demo/local-stack/target/runtime/connect/*",
                "org.apache.kafka.connect.cli.ConnectDistributed",
                stack.workFolder() + "/connect/worker.properties");
    }

    @Test
    void theRelayKeepsTheTraceOnlyWithTheDefaultOfItsLauncher() throws Exception {
        RelayStack.addTo(pipeline.stack().postgres());
        RelayStack.letRelayPublish(pipeline.stack().postgres());
        InstalledArchive archive = InstalledArchive.unpack(folder);
        Map<String, String> settings = Map.of(
                "jdbc.url", TestStacks.jdbcUrl(pipeline.stack().postgres()), "jdbc.password", RelayStack.PASSWORD);

        try (LoggedProcess relay = archive.start("polling-relay", traced(Map.of()), settings)) {
            assertOneTrace(relay, "polled");
        }
        try (LoggedProcess relay = archive.start("polling-relay", traced(Map.of(PROPAGATION, "true")), settings)) {
            String trace = placeOrder("overwritten");
            assertThat(Topics.header(published(relay, "order", "overwritten"), "traceparent"))
                    .doesNotContain(trace);
        }
    }

    private static void assertOneTrace(LoggedProcess publisher, String key) throws Exception {
        String trace = placeOrder(key);
        String request = span(writer, SERVER, trace).path("spanId").asText();

        assertThat(Topics.headers(published(publisher, "order", key)))
                .contains("tracestate=shop=1", "baggage=tenant=acme")
                .filteredOn(header -> header.startsWith("traceparent="))
                .containsExactly("traceparent=00-" + trace + "-" + request + "-01");
        // The agent does instrument the publisher's producer.
        span(publisher, PRODUCER, "outbox.event.order");
        assertThat(span(consumer, CONSUMER, trace).path("parentSpanId").asText())
                .isEqualTo(request);
        assertThat(Topics.headers(published(publisher, "invoice", key)))
                .contains("baggage=tenant=acme")
                .anyMatch(header -> header.startsWith("traceparent=00-" + trace));
        assertThat(span(consumer, CLIENT, trace, "INSERT").path("name").asText())
                .contains("INSERT");
    }

    /** Returns the trace id. */
    private static String placeOrder(String key) throws Exception {
        String trace = UUID.randomUUID().toString().replace("-", "");
        URI url = URI.create("http://localhost:"
                + writer.awaitOutput("Listening on port (\\d+)\\.").group(1) + "/?" + key);
        HttpRequest request = HttpRequest.newBuilder(url)
                .headers(
                        "traceparent",
                        "00-" + trace + "-00f067aa0ba902b7-01",
                        "tracestate",
                        "shop=1",
                        "baggage",
                        "tenant=acme")
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(request, BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(204);
        return trace;
    }

    private static ConsumerRecord<byte[], byte[]> published(LoggedProcess publisher, String type, String key)
            throws Exception {
        return first(
                publisher,
                () -> topics.records("outbox.event." + type).stream()
                        .filter(record -> new String(record.key(), UTF_8).equals(key)));
    }

    private static JsonNode span(LoggedProcess process, int kind, String... texts) throws Exception {
        return first(process, () -> {
            List<JsonNode> spans = new ArrayList<>();
            Matcher batch = Pattern.compile("(\\{\"resource.*)\n").matcher(process.log());
            while (batch.find()) {
                JSON.readTree(batch.group(1)).findValues("spans").forEach(list -> list.forEach(spans::add));
            }
            return spans.stream()
                    .filter(span -> span.path("kind").asInt() == kind
                            && Stream.of(texts).allMatch(span.toString()::contains));
        });
    }

    private static <T> T first(LoggedProcess source, Callable<Stream<T>> search) throws Exception {
        source.awaitUntil(() -> search.call().findAny().isPresent());
        return search.call().findFirst().orElseThrow();
    }

    private static LoggedProcess service(String role) throws IOException {
        return LoggedProcess.start(
                folder,
                traced(Map.of("CLASSPATH", System.getProperty("java.class.path"))),
                LoggedProcess.JAVA,
                TracedService.class.getName(),
                role);
    }

    private static Map<String, String> traced(Map<String, String> more) {
        Map<String, String> variables = new HashMap<>(environment());
        variables.putAll(Map.of(
                "JAVA_TOOL_OPTIONS", "-Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC '-javaagent:" + agent + "'",
                "OTEL_TRACES_EXPORTER", "logging-otlp",
                "OTEL_METRICS_EXPORTER", "none",
                "OTEL_LOGS_EXPORTER", "none",
                // No resource detector runs, so none asks a cloud's metadata service.
                "OTEL_JAVA_ENABLED_RESOURCE_PROVIDERS", "none",
                "OTEL_BSP_SCHEDULE_DELAY", "500"));
        variables.putAll(more);
        return variables;
    }
}
