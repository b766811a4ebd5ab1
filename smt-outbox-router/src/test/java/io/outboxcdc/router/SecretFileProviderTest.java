package io.outboxcdc.router;

import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class SecretFileProviderTest {

    private final SecretFileProvider provider = new SecretFileProvider();

    @Test
    void onlyTheAllowedFoldersAreReadEvenIfTheyAreCreatedLater(@TempDir Path root) throws IOException {
        provider.configure(Map.of("allowed.paths", root + "/absent, " + root + "/secrets"));
        Path inside =
                Files.writeString(Files.createDirectory(root.resolve("secrets")).resolve("db"), "password=own");
        Files.writeString(root.resolve("secrets-of-the-worker"), "password=other");

        assertThat(provider.get(inside.toString(), Set.of("password")).data()).containsEntry("password", "own");
        for (String file : List.of("/secrets-of-the-worker", "/secrets/../secrets-of-the-worker", "/missing")) {
            assertThat(provider.get(root + file).data()).isEmpty();
            assertThat(provider.get(root + file, Set.of("password")).data()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "secrets", "/opt/kafka/secrets,"})
    void aMissingOrRelativeFolderIsRefused(String paths) {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> provider.configure(Map.of("allowed.paths", paths)))
                .withMessageContaining("allowed.paths");
    }
}
