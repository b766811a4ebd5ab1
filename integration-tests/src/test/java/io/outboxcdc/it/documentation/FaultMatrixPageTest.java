package io.outboxcdc.it.documentation;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Each test that the list of fault trials cites exists. */
class FaultMatrixPageTest {

    private static final Pattern WITNESS =
            Pattern.compile("`(?:([A-Z]\\w*(?:IT|Test))(?:\\.([a-z]\\w+))?|([a-z]{1,3}[A-Z]\\w{12,}))`");

    private static final Pattern BASE = Pattern.compile("class \\w+ extends (\\w+) ");

    @Test
    void everyCitedTestExists() throws IOException {
        String page =
                Files.readString(Path.of("../docs/internals/measurements.md")).split("## Fault trials\n", 2)[1];
        Map<String, String> tests = testSources();

        List<String> unknown = WITNESS.matcher(page)
                .results()
                .filter(witness -> !isTest(tests, witness.group(1), witness.group(2), witness.group(3)))
                .map(MatchResult::group)
                .toList();

        assertThat(WITNESS.matcher(page).results()).hasSizeGreaterThan(15);
        assertThat(unknown).isEmpty();
    }

    private static boolean isTest(
            Map<String, String> tests, @Nullable String type, @Nullable String method, @Nullable String methodAlone) {
        if (type == null) {
            return tests.values().stream().anyMatch(source -> source.contains("void " + methodAlone + "("));
        }
        String source = tests.get(type);
        return source != null && (method == null || hasMethod(tests, source, method));
    }

    /** In the class or in one that it extends. */
    private static boolean hasMethod(Map<String, String> tests, String source, String method) {
        return source.contains("void " + method + "(")
                || BASE.matcher(source)
                        .results()
                        .map(base -> tests.get(base.group(1)))
                        .anyMatch(base -> base != null && hasMethod(tests, base, method));
    }

    /** By the name of the class. */
    private static Map<String, String> testSources() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .filter(file -> !file.endsWith("package-info.java"))
                    .collect(Collectors.toMap(
                            file -> file.getFileName().toString().replace(".java", ""), FaultMatrixPageTest::read));
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
