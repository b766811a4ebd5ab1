package io.outboxcdc.boot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;

/** An application without Micrometer Tracing runs under the OpenTelemetry Java agent, which exports spans to its log. */
@Tag("full")
class AgentTracingIT extends TracedListeners {

    private static final Path AGENT = Path.of("target/agent/opentelemetry-javaagent.jar");
    private static final int IDLE_SECONDS = 16;

    // As OTLP numbers them.
    private static final int CONSUMER = 5;
    private static final int UNSET = 0;
    private static final int ERROR = 2;

    static final class Main {
        public static void main(String[] properties) {
            // The agent prints its spans to standard error. From another stream, a log line could land inside them.
            System.setOut(System.err);
            Application.on(System.getenv("JDBC_URL"), properties)
                    .sources(Listener.class, PublisherContract.Phases.class)
                    .run();
            System.out.println("The application has started.");
        }

        private Main() {}
    }

    @WithAndWithoutWorkers
    void eachAttemptHasASpanThatCoversItsCommitAndAnIdleInboxStartsNoTraces(String workers, @TempDir Path folder)
            throws Exception {
        createTables();
        try (Program application = startUnderAgent(folder, workers)) {
            application.awaitOutput("(The application has started)");
            String plain = sendTraced("plain");
            String retried = sendTraced("retried");
            String deferred = sendTraced("deferred");
            send("untraced", null, "untraced");

            assertEventsContinue("plain", plain);
            assertEventsContinue("retried", retried);
            assertStatuses(application, plain, UNSET);
            assertStatuses(application, retried, ERROR, UNSET);
            assertStatuses(application, deferred, ERROR, ERROR);
            assertThat(attributes(attempts(application, plain).get(0)))
                    .containsAllEntriesOf(messagingAttributes("plain"));
            // Only the polls are unsampled.
            eventually(() -> assertThat(
                            column("SELECT headers ->> 'traceparent' FROM outbox WHERE aggregate_id = 'untraced'"))
                    .hasSize(3)
                    .allMatch(parent -> parent.matches(".*-0[13]")));

            eventually(() -> assertThat(parked()).hasSize(1));
            long idleSince = (System.currentTimeMillis() + 2_000) * 1_000_000;
            Thread.sleep((2 + IDLE_SECONDS + 1) * 1_000L);
            assertThat(spans(application))
                    .filteredOn(span -> start(span) > idleSince)
                    .isEmpty();
        }
    }

    private Program startUnderAgent(Path folder, String workers) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Program.JAVA,
                "-XX:+UseSerialGC",
                "-javaagent:" + AGENT.toAbsolutePath(),
                "-cp",
                Program.classPathWithout(
                        "micrometer-tracing|brave|boot-opentelemetry|opentelemetry-(?!api|context|common)"),
                Main.class.getName()));
        command.addAll(settings());
        command.addAll(List.of(properties(workers)));
        return Program.start(
                folder,
                Map.of(
                        "JDBC_URL", url,
                        "OTEL_TRACES_EXPORTER", "logging-otlp",
                        "OTEL_METRICS_EXPORTER", "none",
                        "OTEL_LOGS_EXPORTER", "none",
                        // No resource detector runs, so none asks a cloud's metadata service.
                        "OTEL_JAVA_ENABLED_RESOURCE_PROVIDERS", "none",
                        "OTEL_BSP_SCHEDULE_DELAY", "200"),
                command.toArray(String[]::new));
    }

    private static void assertStatuses(Program application, String trace, Integer... statuses) {
        eventually(() -> assertThat(attempts(application, trace))
                .extracting(span -> span.path("status").path("code").asInt())
                .containsExactly(statuses));
    }

    /** The inbox's spans, without those that the agent itself creates for Kafka. */
    private static List<JsonNode> attempts(Program application, String trace) throws IOException {
        return spans(application).stream()
                .filter(span -> span.path("traceId").asText().equals(trace)
                        && span.path("kind").asInt() == CONSUMER
                        && attributes(span).containsKey("messaging.message.id"))
                .sorted(Comparator.comparingLong(AgentTracingIT::start))
                .toList();
    }

    private static List<JsonNode> spans(Program application) throws IOException {
        ObjectMapper json = new ObjectMapper();
        List<JsonNode> spans = new ArrayList<>();
        Matcher batch = Pattern.compile("(\\{\"resource.*)\n").matcher(application.output());
        while (batch.find()) {
            json.readTree(batch.group(1)).findValues("spans").forEach(list -> list.forEach(spans::add));
        }
        return spans;
    }

    private static Map<String, String> attributes(JsonNode span) {
        Map<String, String> attributes = new HashMap<>();
        for (JsonNode each : span.path("attributes")) {
            attributes.put(
                    each.path("key").asText(),
                    each.path("value").path("stringValue").asText());
        }
        return attributes;
    }

    private static long start(JsonNode span) {
        return span.path("startTimeUnixNano").asLong();
    }
}
