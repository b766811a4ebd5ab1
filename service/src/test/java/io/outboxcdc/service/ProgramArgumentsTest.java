package io.outboxcdc.service;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class ProgramArgumentsTest {
    private static final List<Endpoint> ENDPOINTS = List.of(Endpoint.JDBC_URL);

    @Test
    void aFlagOverridesTheEnvironmentWhichOverridesTheFile(@TempDir Path folder) throws Exception {
        String file =
                Files.writeString(folder.resolve("a.properties"), "url=file").toString();
        Map<String, String> environment = Map.of("OUTBOX_JDBC_URL", "variable");

        assertThat(entries(environment, file, "--jdbc-url", "flag")).containsEntry("url", "flag");
        assertThat(entries(environment, "--jdbc-url=a=b")).containsEntry("url", "a=b");
        assertThat(entries(environment, file)).containsEntry("url", "variable");
        assertThat(entries(Map.of(), file)).containsEntry("url", "file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"one two", "--jdbc-url", "--jdbc_url=hush", "postgres://me:hush@db"})
    void invalidArgumentsAreRefusedWithoutTheirValues(String line) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> entries(Map.of(), line.split(" ")))
                .withMessageNotContaining("hush");
    }

    private static Map<String, String> entries(Map<String, String> environment, String... arguments)
            throws ConfigurationException {
        ConfigurationFile file = ProgramArguments.parse(List.of(arguments), ENDPOINTS, List.of(), environment)
                .configuration();
        Endpoint.JDBC_URL.applyTo(file, "url");
        return file.entries();
    }
}
