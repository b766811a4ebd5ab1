package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the other readers of a pipeline's logical messages. No publication limits those, so every slot of the database has them. */
final class NeighbourReview {

    private static final String EMIT = "pg_logical_emit_message";
    private static final Pattern PREFIX = Pattern.compile("(?i)" + EMIT + "\\s*\\([^,]*,\\s*'([^']*)'");
    private static final List<String> STATEMENTS = List.of("heartbeat.action.query", "database.initial.statements");

    private static final String OTHER_SLOTS = """
            SELECT slot_name FROM pg_replication_slots
            WHERE database = current_database() AND slot_name <> ? AND NOT temporary ORDER BY 1""";

    private NeighbourReview() {}

    static Optional<Problem> finding(Connection connection, Pipeline pipeline, List<ConnectorFacts> connectors)
            throws SQLException {
        Set<String> prefixes = prefixes(pipeline);
        if (prefixes.isEmpty() || pipeline.slot().isEmpty()) {
            return Optional.empty();
        }
        List<String> exposed = Sql.texts(
                        connection, OTHER_SLOTS, pipeline.slot().get())
                .stream()
                .filter(slot -> connectors.stream().noneMatch(reader -> ignores(reader.pipeline(), slot, prefixes)))
                .toList();
        if (exposed.isEmpty()) {
            return Optional.empty();
        }
        String exclude = "message.prefix.exclude.list=" + String.join(",", prefixes)
                + " on each Debezium connector that reads one of them. A native subscription ignores messages.";
        return Optional.of(Problem.warning(
                "MESSAGES_SHARED",
                "slot " + pipeline.slot().get(),
                "this pipeline's logical messages also reach the slots " + String.join(", ", exposed)
                        + ": a Debezium connector publishes each one, or fails on it",
                pipeline.usesOutboxConnector() && !pipeline.routesMessages()
                        ? "Remove " + String.join(" and ", STATEMENTS)
                                + ", which OutboxConnector does not need. Otherwise set " + exclude
                        : "Set " + exclude));
    }

    private static Set<String> prefixes(Pipeline pipeline) {
        Set<String> prefixes = new TreeSet<>();
        for (String setting : STATEMENTS) {
            String sql = pipeline.settings().text(setting).orElse("");
            if (sql.toLowerCase(Locale.ROOT).contains(EMIT)) {
                Matcher literal = PREFIX.matcher(sql);
                prefixes.add(literal.find() ? literal.group(1) : ".*");
            }
        }
        // The function outbox_emit follows each event with an empty message.
        pipeline.routers()
                .forEach(router ->
                        router.messagePrefix().ifPresent(prefix -> prefixes.addAll(List.of(prefix, "heartbeat"))));
        return prefixes;
    }

    private static boolean ignores(Pipeline reader, String slot, Set<String> prefixes) {
        return reader.slot().equals(Optional.of(slot))
                && prefixes.stream()
                        .allMatch(prefix -> reader.settings()
                                .excludedBy("message.prefix", prefix)
                                .isPresent());
    }
}
