package io.outboxcdc.it.documentation;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;

/** The reference page and its notes would otherwise fall behind the files: each setting has a row with its value, and nothing else has. */
class ConnectorSettingsPageTest {
    private static final Path HOME = Path.of("..");

    private static final Path PAGE = HOME.resolve("docs/reference/connector-settings.md");
    private static final Path NOTES = HOME.resolve("docs/internals/shipped-settings.md");

    private static final String CONNECTOR = "outbox-connector.json";
    private static final Pattern ROW =
            Pattern.compile("^\\| `([^`]+)` \\| `([^`]*)` \\| (\\S.*) \\|$", Pattern.MULTILINE);

    @Test
    void eachSettingOfTheConnectorHasARowWithItsValueAndReason() throws IOException {
        assertThat(rows(CONNECTOR)).containsExactlyInAnyOrderEntriesOf(settings(CONNECTOR));
    }

    @Test
    void theTableFreeVariantDiffersFromTheConnectorByWhatItsSectionSays() throws IOException {
        Map<String, String> expected = settings(CONNECTOR);
        expected.putAll(rows("outbox-connector-table-free.json"));

        assertThat(settings("outbox-connector-table-free.json")).containsExactlyInAnyOrderEntriesOf(expected);
    }

    @Test
    void theFileWithoutExactlyOnceLacksTheSettingsThatItsSectionNames() throws IOException {
        String section = section("outbox-connector-at-least-once.json");
        Map<String, String> expected = settings(CONNECTOR);
        expected.keySet().removeIf(name -> section.contains("`" + name + "`"));
        expected.putAll(rows("outbox-connector-at-least-once.json"));

        assertThat(expected).hasSize(settings(CONNECTOR).size() - 3);
        assertThat(settings("outbox-connector-at-least-once.json")).containsExactlyInAnyOrderEntriesOf(expected);
    }

    private static Map<String, String> settings(String file) throws IOException {
        return new TreeMap<>(new ObjectMapper()
                .readValue(
                        HOME.resolve("connector-configs").resolve(file).toFile(),
                        new TypeReference<Map<String, String>>() {}));
    }

    private static Map<String, String> rows(String section) throws IOException {
        Matcher row = ROW.matcher(section(section));
        Map<String, String> rows = new TreeMap<>();
        while (row.find()) {
            assertThat(rows.put(row.group(1), row.group(2).replaceFirst("^\"\"$", "")))
                    .as("a second row for %s", row.group(1))
                    .isNull();
        }
        return rows;
    }

    /** The section of that name in both pages. */
    private static String section(String name) throws IOException {
        StringBuilder sections = new StringBuilder();
        for (Path page : List.of(PAGE, NOTES)) {
            Pattern.compile("(?s)\n## " + Pattern.quote(name) + "\n.*?(?=\n## |\\z)")
                    .matcher(Files.readString(page))
                    .results()
                    .forEach(found -> sections.append(found.group()));
        }
        assertThat(sections).as("section %s", name).isNotEmpty();
        return sections.toString();
    }
}
