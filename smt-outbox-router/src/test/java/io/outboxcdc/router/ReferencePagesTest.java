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
        assertEndsWithOrWrite("findings.md", reasonsPage());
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
        String codes = "findings.md";
        String heading = "| Code | Class | Fails after | Action |\n|---|---|---|---|\n";
        String page = Files.readString(REFERENCE.resolve(codes));
        assertThat(page).contains(heading);
        int start = page.indexOf(heading) + heading.length();

        assertIsOrWrite(codes, page.substring(0, start) + taskCodeRows() + page.substring(page.indexOf("\n\n", start)));
    }

    @Test
    void theErrorCodesPageListsEveryReason() throws IOException {
        assertThat(REFERENCE.resolve("findings.md"))
                .content()
                .contains(Arrays.stream(TaskReason.values())
                        .map(reason -> "| `%s` | %s |".formatted(reason, reason.meaning()))
                        .toList());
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
                            // The links of a remedy are relative to the guides.
                            code.remedy().replaceAll("]\\((?!\\.)", "](../how-to/")),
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

    private static String reasonsPage() {
        StringBuilder page = new StringBuilder("""
                ## Dead letters

                <!-- Generated by ReferencePagesTest. -->
                An invalid row goes to `dead.letter.topic`, and the later events of its aggregate [wait](../how-to/find-and-repair-events.md#release-a-held-aggregate).
                A task that [cannot hold them](../how-to/find-and-repair-events.md#enable-holds) fails instead, unless `on.invalid.event=dead-letter` lets them overtake it.

                ### Record

                The value is the row as a JSON object: text and JSON columns as strings, bytes as base64. If the record would exceed
                `max.record.bytes` or the topic's limit, `payload` is `null` and `payload_omitted_bytes` holds its size. If necessary,
                other columns are omitted in the same way, largest first.

                The key is the event's key. If that is missing or exceeds a quarter of the size limit, the key is null, or random on
                a compacted topic. The timestamp is the capture time.

                | Header | Content |
                | --- | --- |
                | `outbox.error.reason` | one of the codes below |
                | `outbox.error.message` | the row, the problem and the fix; contains no column value except the id |
                | `outbox.error.column` | the invalid column, if any |
                | `id` | the event's id, if there is one |
                | `outbox.source.table` | the row's table, such as `public.outbox`; empty for a logical message |
                | `outbox.source.database` | the database and its server's system identifier, as `name@identifier`; only from `OutboxConnector` and the relay |
                | `outbox.source.lsn` | the WAL position, such as `0/16B3748` |
                | `outbox.source.binlog` | on MySQL and MariaDB, `file:position:row`, except in a snapshot |
                | `outbox.source.tx` | the transaction id or GTID |

                The tools skip the letters of other databases in a shared topic. A major upgrade, a restored dump or a rename changes a database's own name or identifier.
                Its earlier letters stay listed if their rows are kept. For the others, set `outbox.former_databases` to their header's value, with `ALTER DATABASE` or in the URL's `options`. Separate several with commas.

                ### Incomplete dead letters

                A dead letter is incomplete if it omits a column, or if Debezium gave no value for a column whose type was dropped. The router sends
                it only after PostgreSQL has found the row and recorded it as [kept](../how-to/maintain.md#rows-that-dead-letters-need).
                Otherwise the task fails with `DEAD_LETTER_INCOMPLETE`, and its offset stays before the event.
                In Kafka Connect, the router treats a dead letter alike if [its topic](connector-settings.md#topics) expires or is compacted, and fails with `DEAD_LETTERS_EXPIRE`.
                The same applies if the connector's login lacks DescribeConfigs on that topic.

                No row is kept for your own table, a deleted row, a logical message, MySQL, a connector that reads a standby, or a snapshot
                under Debezium's connector class or Debezium Server.

                | Cause | Action |
                | --- | --- |
                | The row is too large | Raise the [size limits](connector-settings.md#size-limits), including the dead-letter topic's |
                | The topic expires, is compacted or is missing | Create or alter it with `retention.ms=-1,retention.bytes=-1,cleanup.policy=delete`, and restart the task |
                | A later transform may mask values | If the topic may have them unmasked, set `dead.letter.unmasked=true` |
                | A type was dropped | Set the connector's `include.unknown.datatypes=true` |
                | PostgreSQL refused to record the row | Run `outboxctl schema apply`, connect to the primary, and restart the task |

                The task then resumes at that event. If the event may be lost, or you keep its row yourself, set the router's
                `on.incomplete.dead.letter=send` instead. An oversized logical message always fails the task.

                ### Errors after the router

                With `OutboxConnector`, later transforms can change a letter's topic and key, and add headers. They cannot drop it or
                change its value. If a converter rejects part of a letter or heartbeat, that part is written as plain text.

                If a later transform may mask values, a letter omits all columns but the id, the key and the types, and is [incomplete](#incomplete-dead-letters).
                That applies to `MaskField$Value`, `ReplaceField$Value`, `ExtractField$Value` and every transform that the plugin does not know.
                Set `dead.letter.unmasked=true` to keep the whole row. On MySQL, and in a snapshot under Debezium's class, the router cannot see later transforms.

                | A later transform, converter or schema registry | Result |
                | --- | --- |
                | Rejects one event | A dead letter |
                | Is unreachable, closes the TLS handshake, or answers 408, 429 or 5xx | The task waits and logs warnings. A request that outlasts the transaction timeout can fail it |
                | Refuses the credentials or URL, has an untrusted certificate, takes another data type, or rejects a record that is not from the outbox | The task fails with `OUTPUT_MISCONFIGURED` |
                | Rejects more events in a row than the connector's `max.consecutive.rejections` (100; 0 disables) | The task fails with `TOO_MANY_REJECTIONS`. Incompatible and oversized events count only until the task has published an event. Events that `outboxctl` redrives, marks as replayed or releases do not count |

                With Debezium's connector class, all of these fail the task, and `deploy` reports settings that would damage letters.

                ### Reasons

                The header `outbox.error.message` ends with the remedy. Apply it, then [redrive the letter](../how-to/find-and-repair-events.md#redrive-dead-letters).

                | Code | Meaning |
                | --- | --- |
                """);
        for (DeadLetterReason reason : DeadLetterReason.values()) {
            page.append("| `%s` | %s |\n".formatted(reason.name(), withCodeFont(reason.meaning)));
        }
        return page.toString();
    }
}
