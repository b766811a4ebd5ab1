package io.outboxcdc.boot.example;

import io.outboxcdc.boot.Program;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

import static org.assertj.core.api.Assertions.assertThat;

/** The documented installation, into a Maven repository without earlier releases, serves the current example and that of 0.12.0. */
@Tag("full")
class ReleasedExamplesIT {

    private static final Path HOME = Path.of("../..").toAbsolutePath().normalize();
    private static final String VERSION = System.getProperty("outbox.version");

    /** Catches a hung build. Beside other tests, building every module can take over five minutes. */
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(15);

    @TempDir
    static Path repository;

    @BeforeAll
    static void install(@TempDir Path checkout) throws Exception {
        Path downloads = Path.of(System.getProperty("maven.repo.local"));
        linkAllExcept("io", downloads, repository);
        linkAllExcept("outboxcdc", downloads.resolve("io"), Files.createDirectory(repository.resolve("io")));
        String output = run(checkout, """
                (cd "$SOURCE" && git ls-files -coz --exclude-standard | tar -c --null -T -) | tar -x
                mvn install -Dquick -DskipTests -Dclass-archives.skip""");
        // Such a goal breaks the compilation of another module only now and then.
        assertThat(output).doesNotContain("aggregator mojo");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "smt-outbox-router",
                "outbox-sql",
                "outbox-client",
                "outbox-spring-boot-starter",
                "outbox-spring-boot-test"
            })
    void aLibraryIsInstalledWithSourcesAndJavadoc(String library) {
        Path folder = repository.resolve("io/outboxcdc/" + library + "/" + VERSION);

        assertThat(folder.resolve(library + "-" + VERSION + "-sources.jar")).isNotEmptyFile();
        assertThat(folder.resolve(library + "-" + VERSION + "-javadoc.jar")).isNotEmptyFile();
    }

    @Test
    void theCurrentExamplePassesItsTests(@TempDir Path example) throws Exception {
        assertPasses(example, "cp -R \"$SOURCE\"/examples/spring-boot-orders/{pom.xml,src} .; mvn verify");
    }

    @Test
    void theExampleOfTheLastReleasePassesItsTestsUnchanged(@TempDir Path example) throws Exception {
        assertPasses(
                example,
                "git -C \"$SOURCE\" archive af5c64dd:examples/spring-boot-orders | tar -x; mvn verify -Doutbox.version="
                        + VERSION);
    }

    private static void assertPasses(Path example, String build) throws Exception {
        String output = run(example, build);

        assertThat(output).containsPattern("Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0");
        try (ZipFile application =
                new ZipFile(example.resolve("target/orders.jar").toFile())) {
            assertThat(application.stream().map(ZipEntry::getName))
                    .filteredOn(name -> name.startsWith("BOOT-INF/lib/outbox-"))
                    .isNotEmpty()
                    .allMatch(name -> name.endsWith("-" + VERSION + ".jar"));
        }
    }

    private static void linkAllExcept(String name, Path source, Path target) throws IOException {
        try (Stream<Path> entries = Files.list(source)) {
            for (Path entry : entries.filter(path -> !path.endsWith(name)).toList()) {
                Files.createSymbolicLink(target.resolve(entry.getFileName()), entry);
            }
        }
    }

    private static String run(Path folder, String script) throws Exception {
        String maven = "mvn() { \"$MAVEN/bin/mvn\" -B -ntp -Dmaven.repo.local=\"$REPOSITORY\" \"$@\"; }\n";
        Map<String, String> variables = Map.of(
                "SOURCE", HOME.toString(),
                "MAVEN", System.getProperty("maven.home"),
                "REPOSITORY", repository.toString());
        try (Program shell = Program.start(folder, variables, "bash", "-euo", "pipefail", "-c", maven + script)) {
            shell.assertSucceedsWithin(BUILD_TIMEOUT);
            return shell.output();
        }
    }
}
