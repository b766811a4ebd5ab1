package io.outboxcdc.router;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/** The settings of an OpenTelemetry Java agent, which by default replaces the trace of every record that a producer sends. */
record TracingAgent(Properties system, Map<String, String> environment) {

    private static final Logger LOG = LoggerFactory.getLogger(TracingAgent.class);
    private static final String PROPAGATION = "otel.instrumentation.kafka.producer-propagation.enabled";

    static void warnIfItReplacesTraces() {
        if (isAttached() && new TracingAgent(System.getProperties(), System.getenv()).replacesTraces()) {
            LOG.warn(
                    "TRACE_REPLACED: The OpenTelemetry agent replaces the writer's traceparent on every event."
                            + " Set {}=false, and restart this process. See docs/how-to/write-events.md#trace-events.",
                    variable(PROPAGATION));
        }
    }

    boolean replacesTraces() {
        boolean instrumentsKafka = flag("otel.instrumentation.kafka-clients.enabled")
                .or(() -> flag("otel.instrumentation.kafka.enabled"))
                .or(() -> flag("otel.instrumentation.common.default-enabled"))
                .orElse(true);
        return instrumentsKafka
                && flag(PROPAGATION).orElse(true)
                && flag("otel.javaagent.enabled").orElse(true)
                && !flag("otel.sdk.disabled").orElse(false);
    }

    private static boolean isAttached() {
        return ClassLoader.getSystemResource("io/opentelemetry/javaagent/OpenTelemetryAgent.class") != null;
    }

    private Optional<Boolean> flag(String name) {
        return ofProcess(name)
                .or(() -> ofProcess("otel.javaagent.configuration-file").flatMap(file -> ofFile(file, name)))
                .map(Boolean::parseBoolean);
    }

    private Optional<String> ofProcess(String name) {
        return Optional.ofNullable(system.getProperty(name, environment.get(variable(name))))
                .filter(value -> !value.isEmpty());
    }

    private static Optional<String> ofFile(String file, String name) {
        try (Reader text = Files.newBufferedReader(Path.of(file))) {
            Properties settings = new Properties();
            settings.load(text);
            return Optional.ofNullable(settings.getProperty(name));
        } catch (IOException | IllegalArgumentException e) {
            // The agent cannot have read the file either.
            return Optional.empty();
        }
    }

    private static String variable(String property) {
        return property.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
    }
}
