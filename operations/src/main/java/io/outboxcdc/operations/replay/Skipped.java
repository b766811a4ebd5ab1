package io.outboxcdc.operations.replay;

import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The events that a replay or recovery leaves out for one reason; {@code examples} are the first ids. */
public record Skipped(Reason reason, long events, List<String> examples) {
    public enum Reason {
        ALREADY_REPLAYED("They were last replayed under this name. To include them, pass a new --name."),
        DEAD_LETTER("They are unresolved dead letters. Use outboxctl deadletters redrive."),
        DISCARDED("An operator discarded their dead letters."),
        HELD("Their aggregate is held. Resolve its dead letter, let the pipeline run, and rerun the command."),
        HEADERS_INVALID("Their headers are not a JSON object. Correct the rows, and rerun the command.");

        private final String advice;

        Reason(String advice) {
            this.advice = advice;
        }
    }

    private static final String GROUPS = """
            SELECT refusal, count(*), ARRAY(SELECT concat(id) FROM %1$s WHERE refusal = grouped.refusal ORDER BY %2$s LIMIT 5)
            FROM %1$s AS grouped WHERE refusal IS NOT NULL GROUP BY 1 ORDER BY 1""";

    /** Removes the queued rows whose {@code refusal} names a reason. */
    public static List<Skipped> remove(Connection connection, ReplayQueue queue) throws SQLException {
        List<Skipped> groups = Sql.list(
                connection,
                GROUPS.formatted(queue.table(), RowOrder.COLUMNS),
                row -> new Skipped(Reason.valueOf(row.getString(1)), row.getLong(2), List.of((String[])
                        row.getArray(3).getArray())));
        if (!groups.isEmpty()) {
            queue.removeIf("refusal IS NOT NULL");
        }
        return groups;
    }

    public static Map<Reason, Long> counts(List<Skipped> groups) {
        return groups.stream().collect(Collectors.toMap(Skipped::reason, Skipped::events, Long::sum, TreeMap::new));
    }

    /** Whether only another replay publishes these events. */
    public boolean needsRerun() {
        return reason == Reason.HELD || reason == Reason.HEADERS_INVALID;
    }

    public String message() {
        return "[%s] Skips %s: %s%s. %s"
                .formatted(
                        reason,
                        Words.count(events, "event"),
                        String.join(", ", examples),
                        events > examples.size() ? " and others" : "",
                        reason.advice);
    }
}
