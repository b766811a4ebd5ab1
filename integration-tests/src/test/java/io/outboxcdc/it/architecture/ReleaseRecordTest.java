package io.outboxcdc.it.architecture;

import io.outboxcdc.it.fixture.RequiresProgram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** The release script's check of the record, on a repository of version 2.0.0 with one integration test. */
@RequiresProgram("git")
class ReleaseRecordTest {

    private static final String SCRIPT = """
            set -e
            mkdir -p .mvn .ci tests/src/test/java/a
            echo -Drevision=2.0.0 >.mvn/maven.config
            echo 'class OneIT {}' >tests/src/test/java/a/OneIT.java
            mv record.tsv .ci
            git init -q .
            git add .
            git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm test
            "$0" HEAD
            """;

    @ParameterizedTest
    @CsvSource({
        "a.OneIT, passed, 2.0.0, 0, false",
        "a.OneIT, ci, -, 0, false",
        "a.OneIT, lacks MySQL, 2.0.0, 0, true",
        "a.OneIT, lacks MySQL, 1.0.0, 1, true",
        "a.OneIT, passed, 1.0.0, 1, true",
        "a.OneIT, failed, 2.0.0, 1, true",
        "a.OneIT, skipped, 2.0.0, 1, true",
        "a.OneIT, pending, -, 1, true",
        "a.OtherIT, passed, 2.0.0, 1, true"
    })
    void aReleaseNeedsAPassOfEveryClassOnItsVersion(
            String name, String result, String release, int exitCode, boolean listed, @TempDir Path folder)
            throws Exception {
        Check check = check(folder, 1, row(name, result, release));

        assertThat(check.exitCode()).as(check.output()).isEqualTo(exitCode);
        assertThat(check.output().contains("a.OneIT")).as(check.output()).isEqualTo(listed);
    }

    @Test
    void theDeletedRowOfAVariantIsNoticed(@TempDir Path folder) throws Exception {
        assertThat(check(folder, 2, row("a.OneIT", "passed", "2.0.0")).exitCode())
                .isEqualTo(1);
    }

    @Test
    void variantsAreCountedApartAndOnlyIfATestRan(@TempDir Path folder) throws Exception {
        String rows = row("a.OneIT", "passed", "2.0.0")
                + row("a.OneIT@b", "passed", "2.0.0")
                + row("a.OneIT@c", "passed", "2.0.0")
                + row("a.OneIT@d", "skipped", "2.0.0");

        Check check = check(folder, 4, rows);

        assertThat(check.exitCode()).isZero();
        assertThat(check.output()).contains("1 classes", "2 variants", "1 variants");
    }

    private record Check(int exitCode, String output) {}

    private static String row(String name, String result, String release) {
        return String.join("\t", name, result, release, "-", "-", "0\n");
    }

    private static Check check(Path folder, int written, String rows) throws Exception {
        Files.writeString(folder.resolve("record.tsv"), rows + "# rows\t" + written + "\n");
        Process check = new ProcessBuilder(
                        "bash",
                        "-c",
                        SCRIPT,
                        Path.of("../.ci/check-record").toRealPath().toString())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(check.getInputStream().readAllBytes(), UTF_8);
        return new Check(check.waitFor(), output);
    }
}
