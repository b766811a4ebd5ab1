package io.outboxcdc.monitor.inspect;

import io.outboxcdc.pipeline.deadletter.DeadLetter;
import io.outboxcdc.pipeline.deadletter.DeadLetterReader;
import io.outboxcdc.pipeline.kafka.TopicScanner;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.AuditFindingsTable;
import io.outboxcdc.pipeline.postgres.table.AuditReading;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.TableName;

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

    private static final int EVENTS_EACH = 5;
    private static final String FINDINGS =
            AuditFindingsTable.OPEN + " OR state = 'duplicated' AND found_at > now() - interval '1 hour'";

    /** {@code next} is empty on the last page. */
    record Page(List<Map<String, Object>> items, String next) {}

    Page letters(String start) throws SQLException {
        List<Map<String, Object>> items = new ArrayList<>();
        try (Connection connection = pipeline.connect();
                TopicScanner scanner = new TopicScanner(pipeline.cluster().kafka())) {
            LetterSteps steps = steps(connection);
            Optional<String> next = new DeadLetterReader(scanner)
                    .page(
                            connection,
                            pipeline.tables(),
                            pipeline.pipeline().deadLetterTopics(),
                            start,
                            PAGE,
                            entry -> items.add(item(entry.letter(), steps)));
            return new Page(items, next.orElse(""));
        }
    }

    private Map<String, Object> item(DeadLetter letter, LetterSteps steps) {
        return Map.of(
                "id", letter.id(),
                "position", letter.record().topic() + " " + letter.position(),
                "reason", letter.reason(),
                "message", letter.message(),
                "time", Instant.ofEpochMilli(letter.record().timestamp()).toString(),
                "step", steps.of(letter));
    }

    Page holds(String start) throws SQLException {
        try (Connection connection = pipeline.connect()) {
            LetterSteps steps = steps(connection);
            HoldTables tables = HoldTables.of(
                    connection,
                    table -> pipeline.slot().isEmpty() || pipeline.tables().contains(table),
                    false);
            return page(
                    start,
                    tables
                            .list(connection, pipeline.slots(), Optional.empty(), EVENTS_EACH, PAGE + 1, offset(start))
                            .stream()
                            .map(held -> Map.<String, Object>of("aggregate", held, "step", steps.of(held)))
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
                                            + AuditFindingsTable.of(connection, home.get(), slot)
                                                    .from(FINDINGS)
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

    private LetterSteps steps(Connection connection) throws SQLException {
        List<String> columns = new ArrayList<>();
        for (TableName table : pipeline.tables()) {
            columns.addAll(Sql.list(
                    connection,
                    "SELECT attname FROM pg_attribute WHERE attrelid = to_regclass(?)",
                    row -> row.getString(1),
                    table.sql()));
        }
        return new LetterSteps(pipeline.hints(), pipeline.routers(), columns);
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
