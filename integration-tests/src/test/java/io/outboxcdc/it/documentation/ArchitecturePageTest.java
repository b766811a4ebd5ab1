package io.outboxcdc.it.documentation;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** The classes and methods that the page on the code's path names exist. */
class ArchitecturePageTest {

    private static final Path PLUGIN = Path.of("../smt-outbox-router/src/main/java/io/outboxcdc/router");
    private static final Pattern NAME = Pattern.compile("`((?:[a-z]+\\.)*)([A-Z]\\w+)(?:\\.(\\w+))?`");

    static Stream<Arguments> names() throws IOException {
        String page = Files.readString(Path.of("../docs/internals/code-path.md"));
        String section = page.split("## One record in the code\n", 2)[1].split("\n## What the connector writes", 2)[0];
        return NAME.matcher(section)
                .results()
                .map(name -> Arguments.of(
                        name.group(1).isEmpty()
                                ? ""
                                : "internal/" + name.group(1).replace('.', '/'),
                        name.group(2),
                        name.group(3) == null ? name.group(2) : " " + name.group(3) + "("));
    }

    @ParameterizedTest
    @MethodSource("names")
    void eachHopOfARecordOrOffsetIsWhereThePageSays(String folder, String type, String member) {
        assertThat(PLUGIN.resolve(folder + type + ".java")).content().contains(member);
    }
}
