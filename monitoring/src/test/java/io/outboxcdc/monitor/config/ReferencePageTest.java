package io.outboxcdc.monitor.config;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.pipeline.Words;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;

/** The tables of the reference page are what the code declares. */
class ReferencePageTest {

    private static final Path PAGE = Path.of("../docs/reference/slot-monitor.md");
    private static final String WRITE = "slot-monitor.write";

    @Test
    void theTableOfOptionsIsWhatIsDeclared() throws IOException {
        check(
                "options",
                "| Option | Default | Meaning |\n| --- | --- | --- |\n"
                        + Arrays.stream(Option.values())
                                .map(option -> "| `%s` | %s | %s |\n"
                                        .formatted(
                                                option.key(),
                                                option.byDefault()
                                                        .map(value -> value.isEmpty() ? "" : "`" + value + "`")
                                                        .orElse("needed"),
                                                option.meaning()))
                                .collect(Collectors.joining()));
    }

    @Test
    void theListOfMetricsIsWhatIsDeclared() throws IOException {
        Map<List<String>, String> namesByLabels = new LinkedHashMap<>();
        for (Metric metric : Metric.values()) {
            List<String> labels = metric.of().labels();
            List<String> shared = labels.stream()
                    .filter(List.of("database", "slot", "cluster")::contains)
                    .toList();
            String own =
                    labels.stream().filter(label -> !shared.contains(label)).collect(Collectors.joining(","));
            namesByLabels.merge(
                    shared,
                    "`%s%s`".formatted(metric.queryName(), own.isEmpty() ? "" : "{" + own + "}"),
                    (first, next) -> first + ", " + next);
        }
        StringBuilder lists = new StringBuilder();
        namesByLabels.forEach((labels, names) -> lists.append("### %s\n\n%s\n\n"
                .formatted(
                        labels.isEmpty() ? "The monitor itself" : "By `" + String.join("` and `", labels) + "`",
                        names)));

        check("metrics", lists.toString());
    }

    @Test
    void theTableOfAlertsIsWhatIsDeclared() throws IOException {
        StringBuilder table = new StringBuilder("| Fires after | Severity | Alerts |\n| --- | --- | --- |\n");
        Arrays.stream(AlertRule.values())
                .sorted(Comparator.comparing(AlertRule::hold).thenComparing(AlertRule::severity))
                .collect(Collectors.groupingBy(
                        rule -> Words.duration((double) rule.hold().toSeconds()) + " | "
                                + rule.severity().label(),
                        LinkedHashMap::new,
                        Collectors.mapping(rule -> "`" + rule.alertName() + "`", Collectors.joining(", "))))
                .forEach((cells, alerts) -> table.append("| %s | %s |\n".formatted(cells, alerts)));

        check("alerts", table.toString());
    }

    private static void check(String section, String expected) throws IOException {
        String page = Files.readString(PAGE);
        String begin = "<!-- begin " + section + " -->\n";
        String end = "<!-- end " + section + " -->";
        int from = page.indexOf(begin) + begin.length();
        int to = page.indexOf(end);
        if (Boolean.getBoolean(WRITE)) {
            page = page.substring(0, from) + expected + page.substring(to);
            Files.writeString(PAGE, page);
            to = page.indexOf(end);
        }

        assertThat(page.substring(from, to))
                .as("regenerate it: mvn test -pl monitoring -Dtest=ReferencePageTest -DargLine=-D%s=true", WRITE)
                .isEqualTo(expected);
    }
}
