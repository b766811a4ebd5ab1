package io.outboxcdc.monitor.inspect;

import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.deadletter.DeadLetter;
import io.outboxcdc.pipeline.deadletter.DeadLetterReader;
import io.outboxcdc.pipeline.kafka.TopicScanner;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.AuditFindingsTable;
import io.outboxcdc.pipeline.postgres.table.AuditReading;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ShellCommand;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads one page of what is stuck in a pipeline. {@code start} is empty text, or the {@code next} of the previous page. */
record PipelineLists(InspectedPipeline pipeline) {
    private static final int PAGE = 20;
    private static final Map<String, String> COMMANDS =
            Map.of("missing", "outboxctl slot recover", "unverified", "outboxctl audit list");

    /** The reasons for which a redrive of the unchanged row would make another dead letter. */
    private static final Map<String, ColumnRole> WRONG_COLUMNS = Map.of(
            "TYPE_MISSING", ColumnRole.AGGREGATE_TYPE,
            "TOPIC_ILLEGAL", ColumnRole.AGGREGATE_TYPE,
            "TOPIC_COLLIDES", ColumnRole.AGGREGATE_TYPE,
            "KEY_MISSING", ColumnRole.KEY);

    private static final int EVENTS_EACH = 5;
    private static final String FINDINGS =
            AuditFindingsTable.OPEN + " OR state = 'duplicated' AND found_at > now() - interval '1 hour'";

    /** {@code next} is empty on the last page. */
    record Page(List<Map<String, Object>> items, String next) {}

    Page letters(String start) throws SQLException {
        List<Map<String, Object>> items = new ArrayList<>();
        try (Connection connection = pipeline.connect();
                TopicScanner scanner = new TopicScanner(pipeline.cluster().kafka())) {
            List<String> columns = columns(connection);
            Optional<String> next = new DeadLetterReader(scanner)
                    .page(
                            connection,
                            pipeline.tables(),
                            pipeline.pipeline().deadLetterTopics(),
                            start,
                            PAGE,
                            entry -> items.add(item(entry.letter(), columns)));
            return new Page(items, next.orElse(""));
        }
    }

    private Map<String, Object> item(DeadLetter letter, List<String> columns) {
        return Map.of(
                "id",
                letter.id(),
                "reason",
                letter.reason(),
                "message",
                letter.message(),
                "time",
                Instant.ofEpochMilli(letter.record().timestamp()).toString(),
                "command",
                redrive(letter.id(), letter.position()) + correction(letter.reason(), columns));
    }

    Page holds(String start) throws SQLException {
        try (Connection connection = pipeline.connect()) {
            List<String> columns = columns(connection);
            HoldTables tables = HoldTables.of(
                    connection,
                    table -> pipeline.slot().isEmpty() || pipeline.tables().contains(table),
                    false);
            return page(
                    start,
                    tables
                            .list(connection, pipeline.slots(), Optional.empty(), EVENTS_EACH, PAGE + 1, offset(start))
                            .stream()
                            .map(held -> Map.<String, Object>of(
                                    "aggregate",
                                    held,
                                    "command",
                                    redrive(held.letter(), "EVENT_ID") + correction(held.reason(), columns)))
                            .toList());
        }
    }

    Page findings(String start) throws SQLException {
        try (Connection connection = pipeline.connect()) {
            String slot = pipeline.slots().stream().findFirst().orElse("");
            Optional<TableName> home = AuditReading.home(connection, pipeline.tables(), slot);
            return page(
                    start,
                    home.isEmpty()
                            ? List.of()
                            : Sql.list(
                                    connection,
                                    "SELECT event_id, state, found_at"
                                            + new AuditFindingsTable(home.get(), slot).from(FINDINGS)
                                            + " ORDER BY state <> 'missing', found_at, event_id LIMIT ? OFFSET ?",
                                    row -> Map.of(
                                            "id",
                                            row.getString(1),
                                            "state",
                                            row.getString(2),
                                            "time",
                                            row.getTimestamp(3).toInstant().toString(),
                                            "command",
                                            pipeline.hints()
                                                    .complete(COMMANDS.getOrDefault(
                                                            row.getString(2), "outboxctl doctor"))),
                                    PAGE + 1,
                                    offset(start)));
        }
    }

    /** Uses {@code otherwise} for an id that the command line would take for an option or a file, or that a terminal would act on. */
    private String redrive(String id, String otherwise) {
        boolean plain = id.matches("[^-@\\p{C}]\\P{C}{0,199}");
        return pipeline.hints().complete("outboxctl deadletters redrive") + " "
                + ShellCommand.quoted(plain ? id : otherwise);
    }

    /** A shell refuses the placeholder, so no event is published with it. */
    private String correction(String reason, List<String> columns) {
        return Optional.ofNullable(WRONG_COLUMNS.get(reason))
                .flatMap(role -> pipeline.pipeline().routers().stream()
                        .flatMap(router -> router.column(role, columns).stream())
                        .findFirst())
                .map(column -> CommandHints.option("--set", column) + "=<VALUE>")
                .orElse("");
    }

    private List<String> columns(Connection connection) throws SQLException {
        List<String> columns = new ArrayList<>();
        for (TableName table : pipeline.tables()) {
            columns.addAll(Sql.list(
                    connection,
                    "SELECT attname FROM pg_attribute WHERE attrelid = to_regclass(?)",
                    row -> row.getString(1),
                    table.sql()));
        }
        return columns;
    }

    private static long offset(String start) {
        return start.matches("\\d{1,9}") ? Long.parseLong(start) : 0;
    }

    /** {@code items} has one more than a page if there is a next one. */
    private static Page page(String start, List<Map<String, Object>> items) {
        return items.size() > PAGE
                ? new Page(items.subList(0, PAGE), Long.toString(offset(start) + PAGE))
                : new Page(items, "");
    }
}
