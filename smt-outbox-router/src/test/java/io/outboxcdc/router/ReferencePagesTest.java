package io.outboxcdc.router;

import io.outboxcdc.router.internal.metrics.LocalCounts;
import io.outboxcdc.router.internal.metrics.RouterMetric;
import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.common.config.ConfigDef;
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
        assertIsOrWrite("router-options.md", optionsPage() + "\n" + metricsSection());
    }

    @Test
    void theDeadLetterPageIsWhatTheCodeSays() throws IOException {
        assertIsOrWrite("dead-letter-reasons.md", reasonsPage());
    }

    @Test
    void theOffsetsPageEndsWithEveryKey() throws IOException {
        String heading = "| Key | Type | Added by | Meaning |\n|---|---|---|---|\n";
        String page = Files.readString(REFERENCE.resolve("offsets.md"));
        String rows = Arrays.stream(OffsetKey.values())
                .map(each -> "| `%s` | %s | %s | %s |\n"
                        .formatted(each.key, each.type.name().toLowerCase(Locale.ROOT), each.origin, each.doc))
                .collect(Collectors.joining());

        assertThat(page).contains(heading);
        assertIsOrWrite("offsets.md", page.substring(0, page.indexOf(heading)) + heading + rows);
    }

    @Test
    void theRunbookListsEveryTaskCode() throws IOException {
        String runbook = "../how-to/react-to-a-slot-alert.md";
        String heading = "| Code | Class | Fails after | Action |\n|---|---|---|---|\n";
        String page = Files.readString(REFERENCE.resolve(runbook));
        assertThat(page).contains(heading);
        int start = page.indexOf(heading) + heading.length();

        assertIsOrWrite(
                runbook, page.substring(0, start) + taskCodeRows() + page.substring(page.indexOf("\n\n", start)));
    }

    /** Codes that differ only by name share a row. */
    private static String taskCodeRows() {
        Map<String, String> codesByCells = new LinkedHashMap<>();
        for (TaskCode code : TaskCode.values()) {
            String time =
                    code.failsAfter().map(limit -> limit.toSeconds() + " s").orElse("no limit");
            codesByCells.merge(
                    String.join(
                            " | ",
                            code.kind() == TaskCode.Kind.PASSING ? "transient" : "permanent",
                            time,
                            code.remedy()),
                    "`" + code + "`",
                    (first, next) -> first + ", " + next);
        }
        return codesByCells.entrySet().stream()
                .map(row -> "| " + row.getValue() + " | " + row.getKey() + " |")
                .collect(Collectors.joining("\n"));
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
                # Options and metrics of OutboxRouter

                Generated; do not edit. Set `transforms.<alias>.type` to `io.outboxcdc.router.OutboxRouter` and each option as
                `transforms.<alias>.<option>`. Options of Debezium's router keep their names. The task reports all invalid options
                when it starts. Connect's validation endpoint reports them earlier, except for unknown names. Unless stated, an option has no default value.
                """);
        for (RouterOption.Group group : RouterOption.Group.values()) {
            page.append("\n## ").append(group.title).append('\n');
            Arrays.stream(RouterOption.values())
                    .filter(option -> option.group == group)
                    .forEach(option ->
                            page.append(section(option).stripTrailing()).append('\n'));
        }
        return page.toString();
    }

    private static String section(RouterOption option) {
        Object value = option.kind.defaultValue();
        String accepted = option.kind.check().toString();
        return "\n### `" + option.key + "`\n\n" + option.doc + "\n\n"
                + (typeOf(option).equals("string") || !accepted.isEmpty() || value instanceof Boolean
                        ? ""
                        : "- Type: " + typeOf(option) + "\n")
                + (accepted.isEmpty()
                                || accepted.equals("the name of a column")
                                || namesEveryChoice(option.doc, accepted)
                        ? ""
                        : "- Accepted: " + accepted + "\n")
                + (value == null ? "" : "- Default: `" + value + "`\n");
    }

    private static boolean namesEveryChoice(String doc, String accepted) {
        return accepted.startsWith("one of ")
                && Arrays.stream(accepted.substring("one of ".length()).split(", "))
                        .allMatch(doc::contains);
    }

    private static String typeOf(RouterOption option) {
        ConfigDef.Type type = option.kind.type();
        return switch (type) {
            case BOOLEAN -> "`true` or `false`";
            case INT -> "integer";
            case LIST -> "list";
            default -> "string";
        };
    }

    private static String metricsSection() {
        StringBuilder page = new StringBuilder("""
                ## Metrics

                The metrics are attributes of the MBean
                `kafka.connect:type=plugins,connector=<connector>,task=<task>,transformation=<alias>`. A tag is appended to that
                name, as in `...,reason=KEY_MISSING`. Counters reset when the task starts. Before Connect 4.1 the alias is always
                `outbox`, and only a connector's last router is reported.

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

    private static String reasonsPage() {
        StringBuilder page = new StringBuilder("""
                # Dead letters

                Generated; do not edit. An invalid row goes to `dead.letter.topic` unless `on.invalid.event` is `fail`. Later events
                of its aggregate overtake it, except with [`hold`](../how-to/release-a-held-aggregate.md).

                ## Record

                The value is the row as a JSON object: text and JSON columns as strings, bytes as base64. If the record would exceed
                `max.record.bytes` or the topic's limit, `payload` is `null` and `payload_omitted_bytes` holds its size. If necessary,
                other columns are omitted in the same way, largest first. The outbox table still has the full row.

                The key is the event's key. If that is missing or exceeds a quarter of the size limit, the key is null, or random on
                a compacted topic. The timestamp is the capture time.

                | Header | Content |
                | --- | --- |
                | `outbox.error.reason` | one of the codes below |
                | `outbox.error.message` | the row, the problem and the fix; contains no column value except the id |
                | `outbox.error.column` | the invalid column, if any |
                | `id` | the event's id, if there is one |
                | `outbox.source.lsn` | the WAL position, such as `0/16B3748` |
                | `outbox.source.binlog` | on MySQL and MariaDB, `file:position:row`, except in a snapshot |
                | `outbox.source.tx` | the transaction id or GTID |

                ## Errors after the router

                With `OutboxConnector`, later transforms can change a letter's topic and key, and add headers. They cannot drop it or
                change its value, so masking does not apply. If a converter rejects part of a letter or heartbeat, that part is written as plain text.

                | A later transform, converter or schema registry | Result |
                | --- | --- |
                | Rejects one event | A dead letter |
                | Is unreachable, closes the TLS handshake, or answers 408, 429 or 5xx | The task waits and logs warnings. A request that outlasts the transaction timeout can fail it |
                | Refuses the credentials or URL, has an untrusted certificate, takes another data type, or rejects a record that is not from the outbox | The task fails with `OUTPUT_MISCONFIGURED` |
                | Rejects more events in a row than the connector's `max.consecutive.rejections` (100; 0 disables) | The task fails with `TOO_MANY_REJECTIONS`. Incompatible and oversized events count only until the task has published an event. Events that `outboxctl` redrives, marks as replayed or releases do not count |

                With Debezium's connector class, all of these fail the task, and `deploy` reports settings that would damage letters.

                ## Reasons

                The header `outbox.error.message` ends with the remedy. Apply it, then [redrive the letter](../how-to/redrive-dead-letters.md).

                | Code | Meaning |
                | --- | --- |
                """);
        for (DeadLetterReason reason : DeadLetterReason.values()) {
            page.append("| `%s` | %s |\n".formatted(reason.name(), reason.meaning));
        }
        return page.toString();
    }
}
