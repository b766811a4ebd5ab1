package io.outboxcdc.it.architecture;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

/** A module uses only modules of earlier rows in the table of CONTRIBUTING.md. The compiler holds the code to the POMs. */
class ModuleOrderTest {

    private static final Pattern ROW = Pattern.compile("(?m)^\\| ([1-9]) \\| `([a-z-]+)` \\|");
    private static final List<MavenModule> MODULES = MavenModule.all();

    private static Map<String, Integer> rows;

    @BeforeAll
    static void readTheTable() throws IOException {
        rows = ROW.matcher(Files.readString(Path.of("../CONTRIBUTING.md")))
                .results()
                .collect(toMap(row -> row.group(2), row -> Integer.parseInt(row.group(1))));
    }

    @Test
    void theTableHasEveryModuleAndNoOther() {
        assertThat(rows)
                .containsOnlyKeys(MODULES.stream().map(MavenModule::topFolder).collect(toSet()));
    }

    @Test
    void aModuleUsesOnlyEarlierRows() {
        Map<String, String> folders = MODULES.stream().collect(toMap(MavenModule::artifactId, MavenModule::topFolder));

        assertThat(new MavenModule("operations").dependencies()).contains("outbox-delivery");
        for (MavenModule module : MODULES) {
            for (String dependency : module.dependencies()) {
                String used = folders.get(dependency);
                if (!used.equals(module.topFolder())) {
                    assertThat(rows.get(used))
                            .as("the row of %s, which %s uses", used, module.folder())
                            .isLessThan(rows.get(module.topFolder()));
                }
            }
        }
    }
}
