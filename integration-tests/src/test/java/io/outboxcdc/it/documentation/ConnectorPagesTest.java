package io.outboxcdc.it.documentation;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import static io.outboxcdc.it.fixture.ConnectorVariant.ROUTER;
import static org.assertj.core.api.Assertions.assertThat;

/** Compares the README and the switch guide with the shipped connector files. */
class ConnectorPagesTest {

    private static final Path HOME = Path.of("..");

    @Test
    void theJsonOfTheReadmeIsTheMinimalFile() throws IOException {
        Map<String, String> minimal = settings("minimal/outbox-connector.json");

        assertThat(HOME.resolve("connector-configs/minimal/outbox-connector.json"))
                .hasContent(DocumentedBlocks.in(Files.readString(HOME.resolve("README.md")), "json")
                        .get(0));
        assertThat(minimal).hasSizeLessThanOrEqualTo(24);
        minimal.keySet().removeIf(name -> name.matches("database\\.(hostname|port|dbname|user|password)"));
        assertThat(settings("outbox-connector.json")).containsAllEntriesOf(minimal);
    }

    @Test
    void theSwitchGuideNamesEveryShippedRouterOption() throws IOException {
        String page = Files.readString(HOME.resolve("docs/how-to/switch-from-the-stock-router.md"));

        assertThat(page).contains("\"transforms.outbox.type\": \"io.outboxcdc.router.OutboxRouter\"");
        settings("outbox-connector.json").keySet().stream()
                .filter(name -> name.startsWith(ROUTER) && !name.endsWith(".type"))
                .forEach(name -> assertThat(page).contains("`" + name.substring(ROUTER.length()) + "`"));
    }

    @Test
    void productionTakesAtMostFifteenCommandsAndNineVariables() throws IOException {
        String readme = Files.readString(HOME.resolve("README.md"));
        String pages = readme.substring(readme.indexOf("## Install the plugin"))
                + Files.readString(HOME.resolve("docs/how-to/go-to-production.md"));
        Map<Boolean, List<String>> lines = DocumentedBlocks.in(pages, "sh").stream()
                .flatMap(block -> block.replace("\\\n", "").lines())
                .collect(Collectors.partitioningBy(line -> line.startsWith("export ")));

        // The README's INSERT is the fifteenth.
        assertThat(lines.get(false)).hasSizeLessThanOrEqualTo(14);
        assertThat(String.join(" ", lines.get(true)).split(" "))
                .filteredOn(word -> word.contains("="))
                .hasSizeLessThanOrEqualTo(9);
    }

    private static Map<String, String> settings(String file) throws IOException {
        return ConnectorVariant.settings(
                Files.readString(HOME.resolve("connector-configs").resolve(file)));
    }
}
