package io.outboxcdc.router;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

import static org.assertj.core.api.Assertions.assertThat;

class TracingAgentTest {

    @ParameterizedTest
    @CsvSource({
        "OTEL_SERVICE_NAME, worker, true",
        "OTEL_JAVAAGENT_CONFIGURATION_FILE, absent, true",
        "OTEL_INSTRUMENTATION_KAFKA_PRODUCER_PROPAGATION_ENABLED, False, false",
        "OTEL_INSTRUMENTATION_KAFKA_ENABLED, false, false",
        "OTEL_JAVAAGENT_ENABLED, false, false",
        "OTEL_SDK_DISABLED, true, false"
    })
    void theAgentReplacesTracesUnlessAVariableDisablesThat(String variable, String value, boolean replaces) {
        assertThat(new TracingAgent(new Properties(), Map.of(variable, value)).replacesTraces())
                .isEqualTo(replaces);
    }

    @Test
    void aSystemPropertyOverridesTheConfigurationFile(@TempDir Path folder) throws IOException {
        String setting = "otel.instrumentation.kafka.producer-propagation.enabled";
        Path file = Files.writeString(folder.resolve("agent.properties"), setting + "=false");
        Properties system = new Properties();
        TracingAgent agent = new TracingAgent(system, Map.of("OTEL_JAVAAGENT_CONFIGURATION_FILE", file.toString()));
        assertThat(agent.replacesTraces()).isFalse();

        system.setProperty(setting, "true");

        assertThat(agent.replacesTraces()).isTrue();
    }
}
