package io.outboxcdc.it.documentation;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Each Java block in the manual comes from a source file that the build compiles and runs. */
class DocumentedCodeTest {

    private static final Path HOME = Path.of("..");
    private static final Pattern BLOCK =
            Pattern.compile("(?ms)(?:^ *<!-- code: (\\S+) -->\\n)?^ *```java\\n(.*?)^ *```");

    static Stream<Path> pages() throws IOException {
        try (Stream<Path> files = Files.walk(HOME.resolve("docs"))) {
            return Stream.concat(
                    Stream.of(HOME.resolve("README.md")),
                    files.filter(file -> file.toString().endsWith(".md")).sorted().toList().stream());
        }
    }

    /** The project's artifacts are in no public repository, so Maven cannot download them. */
    @Test
    void whereOneModuleIsBuiltThoseThatItNeedsAreToo() throws IOException {
        assertThat(Files.readAllLines(HOME.resolve(".mvn/maven.config"))).contains("--also-make");
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyBlockOfJavaIsInTheFileThatItNames(Path page) throws IOException {
        List<MatchResult> blocks =
                BLOCK.matcher(Files.readString(page)).results().toList();
        for (MatchResult block : blocks) {
            assertThat(block.group(1))
                    .as("%s: the comment <!-- code: file --> before the block%n%s", page, block.group(2))
                    .isNotNull();
            Path file = HOME.resolve(block.group(1));
            assertThat(unindented(Files.readString(file)))
                    .as("%s shows what is not in %s", page, file)
                    .contains(unindented(block.group(2)));
        }
    }

    private static String unindented(String code) {
        return code.replaceAll("(?m)^ +", "");
    }
}
