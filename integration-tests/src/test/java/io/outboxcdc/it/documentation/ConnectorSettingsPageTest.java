package io.outboxcdc.it.documentation;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.sql.internal.task.OutboxName;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;

/** The reference page would otherwise fall behind the file. */
class ConnectorSettingsPageTest {

    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([^`]+)` \\| `([^`]*)` \\| \\S.* \\|$");

    @Test
    void eachSettingOfTheFileHasARowWithItsValueAndReason() throws IOException {
        assertThat(ROW.matcher(section("outbox-connector.json"))
                        .results()
                        .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2))))
                .isEqualTo(ConnectorVariant.theFile());
    }

    @Test
    void eachDefaultOfTheNameHasARow() throws IOException {
        OutboxName name = new OutboxName("billing");
        Map<String, String> defaults = name.connectorDefaults();
        defaults.putAll(name.routerDefaults());
        List<String> rows = section(OutboxName.OPTION).lines().toList();

        defaults.forEach((key, value) -> assertThat(rows)
                .as(key)
                .anyMatch(row -> row.contains("`" + key + "=" + value + "`")
                        || (row.contains("`" + key + "`") && row.contains("`" + value + "`"))));
    }

    private static String section(String name) throws IOException {
        String page = Files.readString(Path.of("../docs/reference/connector-settings.md"));
        int start = page.indexOf("\n## " + name + "\n");
        return page.substring(start, page.indexOf("\n## ", start + 1));
    }
}
