package io.outboxcdc.operations.slot;

import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** What a connector captures besides outbox rows. Only the WAL has these changes, so no replay restores them. */
public record OtherChanges(Pipeline pipeline) {
    private static final int MAX_NAMES = 20;

    /** Lists the other published tables. Without {@code publish_via_partition_root}, the view lists an outbox's partitions. */
    private static final String PUBLISHED = """
            SELECT schemaname, tablename FROM pg_publication_tables
            JOIN pg_namespace n ON nspname = schemaname JOIN pg_class c ON (relnamespace, relname) = (n.oid, tablename)
            WHERE pubname = ? AND coalesce(pg_partition_root(c.oid), c.oid) NOT IN (
                SELECT o.oid FROM pg_class o JOIN pg_namespace s ON s.oid = o.relnamespace WHERE s.nspname || '.' || o.relname = ANY (?))
            ORDER BY 1, 2""";

    /** Names the other captured tables, if there are any. A signal is a command to the connector, and not data. */
    public Optional<String> loss(Connection connection, List<TableName> outboxes) throws SQLException {
        List<String> tables = Sql.list(
                        connection,
                        PUBLISHED,
                        row -> new TableName(row.getString(1), row.getString(2)),
                        pipeline.publication().orElse(""),
                        outboxes.stream().map(TableName::unquoted).toArray(String[]::new))
                .stream()
                .filter(this::captures)
                .map(TableName::unquoted)
                .filter(table ->
                        !pipeline.settings().list("signal.data.collection").contains(table))
                .toList();
        return tables.isEmpty()
                ? Optional.empty()
                : Optional.of("the connector also captures "
                        + String.join(", ", tables.subList(0, Math.min(tables.size(), MAX_NAMES)))
                        + (tables.size() > MAX_NAMES
                                ? " and " + Words.count(tables.size() - MAX_NAMES, "more table")
                                : "")
                        + ", whose skipped changes cannot be replayed");
    }

    /**
     * Whether the connector captures the table. The heartbeat's table does not count, since the next heartbeat replaces a skipped
     * one.
     */
    public boolean captures(TableName table) {
        String writes = "(?is).*\\b(insert\\s+into|update)\\s+(%s\\.)?%s[\\s(].*"
                .formatted(Pattern.quote(table.schema()), Pattern.quote(table.table()));
        return pipeline.excludedBy(table).isEmpty()
                && !pipeline.settings()
                        .text("heartbeat.action.query")
                        .orElse("")
                        .replace("\"", "")
                        .matches(writes);
    }

    public boolean capturesMessages() {
        return pipeline.routesMessages() || decodesMessages();
    }

    public boolean capturesMessage(String prefix) {
        return pipeline.routers().stream()
                        .anyMatch(router -> router.messagePrefix().equals(Optional.of(prefix)))
                || (decodesMessages()
                        && !prefix.equals(SlotDatabase.LOG_PREFIX)
                        && pipeline.settings()
                                .excludedBy("message.prefix", prefix)
                                .isEmpty());
    }

    private boolean decodesMessages() {
        return pipeline.settings().list("transforms").stream()
                .anyMatch(alias -> pipeline.settings()
                        .plugin("transforms." + alias + ".type")
                        .equals("DecodeLogicalDecodingMessageContent"));
    }
}
