package io.outboxcdc.operations.recovery.selection;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class SelectionBoundaryTest {
    private static final Pattern CREATED = Pattern.compile("CREATE TEMPORARY (?:TABLE|VIEW) (\\w+)");

    @Test
    void noOtherClassNamesTheSelectionsTables() throws IOException {
        List<String> tables = new ArrayList<>();
        Map<Path, String> others = new HashMap<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.getParent().endsWith("selection")) {
                    CREATED.matcher(Files.readString(file)).results().forEach(table -> tables.add(table.group(1)));
                } else {
                    others.put(file, Files.readString(file));
                }
            }
        }
        Pattern use =
                Pattern.compile("(pg_temp\\.|(FROM|JOIN|INTO|UPDATE|TABLE) )(" + String.join("|", tables) + ")\\b");

        assertThat(tables).contains("surveyed", "evidence");
        assertThat(others.keySet())
                .noneMatch(file -> use.matcher(others.get(file)).find());
    }
}
