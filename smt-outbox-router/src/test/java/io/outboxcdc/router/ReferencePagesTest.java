package io.outboxcdc.router;

import io.outboxcdc.router.internal.metrics.LocalCounts;
import io.outboxcdc.router.internal.metrics.RouterMetric;
import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.TaskReason;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The reference pages are made from the code. To write them anew after a change:
 * {@code mvn -pl smt-outbox-router test -Dtest=ReferencePagesTest -Ddocs.write=true}.
 */
class ReferencePagesTest {

    private static final Path REFERENCE = Path.of("..", "docs", "reference");
    private static final String HINT =
            "stale; run: mvn -pl smt-outbox-router test -Dtest=ReferencePagesTest -Ddocs.write=true";

    @Test
    void theOptionsAndMetricsPageIsWhatTheCodeSays() throws IOException {
        assertEndsWithOrWrite("connector-settings.md", optionsPage() + "\n" + metricsSection());
    }

    @Test
    void theDeadLetterPageIsWhatTheCodeSays() throws IOException {
        assertEndsWithOrWrite("findings.md", reasonsSection());
    }

    @Test
    void theOffsetsPageEndsWithEveryKey() throws IOException {
        String heading = "| Key | Type | Written by | Meaning |\n|---|---|---|---|\n";
        String offsets = "../internals/offsets.md";
        String page = Files.readString(REFERENCE.resolve(offsets));
        String rows = Arrays.stream(OffsetKey.values())
                .map(each -> "| `%s` | %s | %s | %s |\n"
                        .formatted(
                                each.key,
                                each.type.name().toLowerCase(Locale.ROOT),
                                each.origin.equals("Debezium") ? each.origin : "The plugin",
                                each.doc))
                .collect(Collectors.joining());

        assertThat(page).contains(heading);
        assertIsOrWrite(offsets, page.substring(0, page.indexOf(heading)) + heading + rows);
    }

    @Test
    void theErrorCodesPageListsEveryTaskCode() throws IOException {
        assertTableIsOrWrite("| Code | Action |\n|---|---|\n", taskCodeRows(TaskCode.Kind.PERMANENT));
        assertTableIsOrWrite("| Code | Fails after | Action |\n|---|---|---|\n", taskCodeRows(TaskCode.Kind.PASSING));
    }

    @Test
    void theErrorCodesPageListsEveryReason() throws IOException {
        assertThat(REFERENCE.resolve("findings.md"))
                .content()
                .contains(Arrays.stream(TaskReason.values())
                        .map(reason -> "- `%s`: %s".formatted(reason, reason.meaning()))
                        .toList());
    }

    private static void assertTableIsOrWrite(String heading, String rows) throws IOException {
        String codes = "findings.md";
        String page = Files.readString(REFERENCE.resolve(codes));
        assertThat(page).contains(heading);
        int start = page.indexOf(heading) + heading.length();

        assertIsOrWrite(codes, page.substring(0, start) + rows + page.substring(page.indexOf("\n\n", start)));
    }

    /** Codes that differ only by name share a row. */
    private static String taskCodeRows(TaskCode.Kind kind) {
        Map<String, String> codesByCells = new LinkedHashMap<>();
        for (TaskCode code : TaskCode.values()) {
            if (code.kind() != kind) {
                continue;
            }
            String time =
                    code.failsAfter().map(limit -> limit.toSeconds() + " s").orElse("no limit");
            // The links of a remedy are relative to the guides.
            String action = code.remedy().replaceAll("]\\((?!\\.)", "](../how-to/");
            codesByCells.merge(
                    kind == TaskCode.Kind.PASSING ? time + " | " + action : action,
                    "`" + code + "`",
                    (first, next) -> first + ", " + next);
        }
        return codesByCells.entrySet().stream()
                .map(row -> "| " + row.getValue() + " | " + row.getKey() + " |")
                .collect(Collectors.joining("\n"));
    }

    /** The section replaces everything from its heading on. */
    private static void assertEndsWithOrWrite(String file, String section) throws IOException {
        String page = Files.readString(REFERENCE.resolve(file));
        String heading = section.substring(0, section.indexOf('\n') + 1);

        assertThat(page).contains(heading);
        assertIsOrWrite(file, page.substring(0, page.indexOf(heading)) + section);
    }

    private static void assertIsOrWrite(String file, String expected) throws IOException {
        Path page = REFERENCE.resolve(file);
        if (Boolean.getBoolean("docs.write")) {
            Files.createDirectories(REFERENCE);
            Files.writeString(page, expected);
        }
        assertThat(page).as(HINT).exists().hasContent(expected);
    }

    private static String optionsPage() {
        StringBuilder page = new StringBuilder("""
                ## Router options

                <!-- Generated by ReferencePagesTest. -->
                Prefix each option with the router's alias, as in `"transforms.outbox.route.topic.max.count": "100"`. An invalid or unknown option fails the task at startup.

                | Option | Default | Meaning |
                | --- | --- | --- |
                """);
        for (RouterOption option : RouterOption.values()) {
            Object value = option.kind.defaultValue();
            page.append("| `%s` | %s | %s |\n"
                    .formatted(option.key, value == null ? "" : "`" + value + "`", withChoices(option)));
        }
        return page.toString();
    }

    /** The description must name every choice but the default, which has its own column. */
    private static String withChoices(RouterOption option) {
        String accepted = option.kind.check().toString();
        if (!accepted.startsWith("one of ")) {
            return withCodeFont(option.doc);
        }
        List<String> choices = List.of(accepted.substring("one of ".length()).split(", "));
        assertThat(choices)
                .filteredOn(choice -> !choice.equals(option.kind.defaultValue()))
                .allSatisfy(choice -> assertThat(option.doc).as(option.key).contains(choice));
        return withCodeFont(option.doc).replaceAll("\\b(" + String.join("|", choices) + ")\\b", "`$0`");
    }

    /** The descriptions are plain text, because Connect's REST API shows them too. */
    private static String withCodeFont(String text) {
        return text.replaceAll("\\b[a-z]{2,}(?:\\.[a-z]{2,})+\\b(?<!\\.sql)(?!\\.\\w)(?:=\\w+)?|\\$\\{\\w+}", "`$0`");
    }

    private static String metricsSection() {
        StringBuilder page = new StringBuilder("""
                ### Metrics

                These are attributes of the MBean `kafka.connect:type=plugins,connector=<connector>,task=<task>,transformation=<alias>`, followed by the tag.
                They reset when the task starts. Before Connect 4.1, only the last router is reported, as `outbox`.

                | Attribute | Tag | Counts |
                | --- | --- | --- |
                """);
        Map<String, RouterMetric> byName = new LinkedHashMap<>();
        Map<String, List<String>> tags = new LinkedHashMap<>();
        for (RouterMetric metric : RouterMetric.of(new LocalCounts())) {
            byName.put(metric.name(), metric);
            metric.tag()
                    .forEach((tag, value) -> tags.computeIfAbsent(metric.name(), name -> new ArrayList<>())
                            .add("`" + tag + "=" + value + "`"));
        }
        byName.forEach((name, metric) -> page.append("| `%s` | %s | %s |\n"
                .formatted(name, String.join(", ", tags.getOrDefault(name, List.of())), metric.meaning())));
        return page.toString();
    }

    private static String reasonsSection() {
        return Arrays.stream(DeadLetterReason.values())
                .map(reason -> "- `%s`: %s\n".formatted(reason, withCodeFont(reason.meaning)))
                .collect(Collectors.joining("", "### Reasons\n\n", ""));
    }
}
