package io.outboxcdc.router;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** The installation script never leaves two versions of Debezium or of the router in a directory. */
class InstallScriptIT {
    private static final String ROUTER = "smt-outbox-router-" + new OutboxConverter().version() + ".jar";

    @TempDir
    private Path plugins;

    @Test
    void anEmptyPathGetsTheArchiveAndASecondRunChangesNothing() throws Exception {
        install(0, plugins.toString());
        List<String> installed = files();
        install(0, plugins.toString());

        assertThat(files())
                .isEqualTo(installed)
                .contains("debezium-connector-postgres/" + ROUTER)
                .anyMatch(file -> file.contains("/debezium-connector-postgres-"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"debezium-connector-postgres/", "my [hub] plugins/debezium-postgresql/lib/"})
    void anInstalledDebeziumStaysAndAnEarlierRouterIsReplaced(String folder) throws Exception {
        String debezium = folder + "debezium-connector-postgres-2.7.4.Final.jar";
        create(debezium, folder + "my-converter.jar", folder + "smt-outbox-router-0.1.0-SNAPSHOT.jar");

        install(0, plugins.toString());

        assertThat(files()).containsExactly(debezium, folder + "my-converter.jar", folder + ROUTER);
    }

    @Test
    void debeziumIsFoundInAnyDirectoryOfThePathAndThroughLinks() throws Exception {
        String debezium = "second/pg/debezium-connector-postgres-3.3.2.Final.jar";
        create("first/other.jar", debezium);
        Files.createSymbolicLink(plugins.resolve("link"), plugins.resolve("second"));

        install(0, "%1$s/first, %1$s/link,%1$s/second/".formatted(plugins));

        assertThat(files()).containsExactly("first/other.jar", debezium, "second/pg/" + ROUTER);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a/debezium-connector-postgres-2.6.2.Final.jar",
                "a/debezium-connector-postgres-2.7.4.Final.jar a/debezium-connector-postgres-3.8.0.Final.jar",
                "a/debezium-connector-postgres-3.3.2.Final.jar b/debezium-connector-postgres-3.8.0.Final.jar",
                "debezium-connector-postgres/renamed.jar"
            })
    void anUnsupportedOrAmbiguousInstallationIsLeftUnchanged(String jars) throws Exception {
        create(jars.split(" "));

        assertThat(install(1, plugins.toString()))
                .contains(plugins.getFileName().toString());

        assertThat(files()).containsExactly(jars.split(" "));
    }

    @Test
    void aWrongPathInstallsNothing() throws Exception {
        install(2, "");
        assertThat(install(1, plugins + ",mistyped")).contains("mistyped");

        assertThat(files()).isEmpty();
    }

    private void create(String... files) throws IOException {
        for (String file : files) {
            Files.createDirectories(plugins.resolve(file).getParent());
            Files.createFile(plugins.resolve(file));
        }
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.walk(plugins)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> plugins.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    private static String install(int exitCode, String path) throws Exception {
        Process script = new ProcessBuilder("sh", "target/install-plugin.sh", path)
                .redirectErrorStream(true)
                .start();
        String output = new String(script.getInputStream().readAllBytes(), UTF_8);
        assertThat(script.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}
