package io.outboxcdc.it.documentation;

import io.outboxcdc.it.fixture.FindingSources;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** A user can look up every code that the programs print on one page. */
class ErrorCodesPageTest {

    private static final List<String> MODULES = List.of(
            "cli",
            "outbox-sql",
            "service",
            "pipeline",
            "health",
            "delivery",
            "operations",
            "monitoring",
            "outbox-client",
            "outbox-spring-boot-starter",
            "polling-relay",
            "smt-outbox-router");
    private static final String CODE = "([A-Z]+(?:_[A-Z0-9]+)+)";
    private static final Pattern FINDING = Pattern.compile("\"" + CODE + "\"");
    private static final Pattern MESSAGE = Pattern.compile("\"" + CODE + ": ");

    @Test
    void everyFindingAndEveryCodeThatBeginsAMessageIsListed() throws IOException {
        List<String> codes = new ArrayList<>();
        for (String module : MODULES) {
            for (File file : FileUtils.listFiles(new File("..", module), new String[] {"java"}, true)) {
                if (file.getPath().contains("/src/main/")) {
                    codes.addAll(codesIn(Files.readString(file.toPath())));
                }
            }
        }

        assertThat(codes).contains("SLOT_UNUSED", "INBOX_REWOUND");
        assertListed(codes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.outboxcdc.health.state.SlotState",
                "io.outboxcdc.operations.recovery.selection.SkipReason",
                "io.outboxcdc.operations.recovery.SlotWatcher$State",
                "io.outboxcdc.router.internal.smt.model.DeadLetterReason",
                "io.outboxcdc.sql.internal.task.Safeguard"
            })
    void everyPrintedConstantIsListed(String type) throws Exception {
        assertListed(Stream.of(Class.forName(type).getEnumConstants())
                .map(constant -> ((Enum<?>) constant).name())
                .toList());
    }

    private static List<String> codesIn(String source) {
        Stream<Pattern> patterns =
                FindingSources.canBuildFinding(source) ? Stream.of(FINDING, MESSAGE) : Stream.of(MESSAGE);
        return patterns.flatMap(pattern -> pattern.matcher(source).results())
                .map(found -> found.group(1))
                .toList();
    }

    private static void assertListed(List<String> codes) throws IOException {
        String page = Files.readString(Path.of("../docs/reference/findings.md"));

        assertThat(codes)
                .isNotEmpty()
                .filteredOn(code -> !page.contains("`" + code + "`"))
                .as("codes that docs/reference/findings.md lacks")
                .isEmpty();
    }
}
