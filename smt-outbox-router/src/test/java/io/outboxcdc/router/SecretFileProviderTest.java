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

    @Test
    void aLinkIsFollowedOnlyWithinTheAllowedFolders(@TempDir Path root) throws IOException {
        // Kubernetes lays out a Secret's volume like this. The mount's own path can have links too.
        Path volume = Files.createDirectory(root.resolve("volume"));
        Files.writeString(Files.createDirectory(volume.resolve("..2027")).resolve("db"), "password=own");
        Files.createSymbolicLink(volume.resolve("..data"), Path.of("..2027"));
        Files.createSymbolicLink(volume.resolve("db"), Path.of("..data/db"));
        Path secrets = Files.createSymbolicLink(root.resolve("secrets"), volume);
        Files.createSymbolicLink(volume.resolve("file"), Files.writeString(root.resolve("other"), "password=other"));
        Files.createSymbolicLink(volume.resolve("folder"), root);
        provider.configure(Map.of("allowed.paths", root + "/absent," + secrets));

        assertThat(provider.get(secrets + "/db").data()).containsEntry("password", "own");
        assertThat(provider.get(secrets + "/file").data()).isEmpty();
        assertThat(provider.get(secrets + "/folder/other").data()).isEmpty();
        assertThatExceptionOfType(ConfigException.class).isThrownBy(() -> provider.get(secrets + "/missing"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "secrets", "/opt/kafka/secrets,"})
    void aMissingOrRelativeFolderIsRefused(String paths) {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> provider.configure(Map.of("allowed.paths", paths)))
                .withMessageContaining("allowed.paths");
    }
}
