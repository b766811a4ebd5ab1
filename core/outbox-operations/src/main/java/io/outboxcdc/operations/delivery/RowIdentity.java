package io.outboxcdc.operations.delivery;

import io.outboxcdc.admin.catalog.CatalogTable;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.admin.model.ConnectorSettings;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.topic.ContentDigest;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** What a table's rows have in common with their records, besides the id. */
record RowIdentity(Pipeline pipeline, MappedTable table) {
    private static final Set<String> PUBLISHED_AS_TEXT =
            Set.of("text", "character varying", "json", "jsonb", "uuid", "smallint", "integer", "bigint");

    /** The empty name stands for the worker's converter. {@link ContentDigest} recognizes a binary one by its output. */
    private static final Set<String> PLAIN_CONVERTERS =
            Set.of("", "OutboxConverter", "StringConverter", "JsonConverter");

    private static final Pattern KEEPS_CONTENT =
            Pattern.compile("Filter|InsertHeader|DropHeaders|(Outbox|Event|Regex|Timestamp)Router");
    private static final Pattern CHANGES_COLUMNS =
            Pattern.compile("column\\.(mask|truncate).*|converters|post\\.processors");

    /** The query for the rows with some ids, up to its WHERE. A column is NULL if it cannot be compared with a record. */
    String query(Connection connection, boolean withCommitTime) throws SQLException {
        boolean plainPayload =
                !table.router().expandsPayload() && !table.router().places("envelope");
        return "SELECT %s AS id, coalesce(%s, '') AS type, %s AS created, %s AS committed, %s AS key, %s AS payload FROM %s WHERE "
                .formatted(
                        table.idText(),
                        table.text(ColumnRole.AGGREGATE_TYPE),
                        time().map(
                                        "CASE WHEN %1$s BETWEEN 'epoch' AND now() + interval '15 hours' THEN %1$s END"
                                                ::formatted)
                                .orElse("NULL::timestamptz"),
                        withCommitTime && hasCaptureTimes() ? "pg_xact_commit_timestamp(xmin)" : "NULL::timestamptz",
                        digest(connection, ColumnRole.KEY, "key.converter"),
                        plainPayload ? digest(connection, ColumnRole.PAYLOAD, "value.converter") : "NULL::bytea",
                        table.name());
    }

    /** How far a row's time may differ from the clock of its record. */
    Duration margin() {
        return hasCaptureTimes() ? MappedTable.clockMargin(List.of(table)) : Duration.ZERO;
    }

    boolean hasExactTime(boolean withCommitTime) {
        return (time().isPresent() && margin().isZero()) || (withCommitTime && hasCaptureTimes());
    }

    private boolean hasCaptureTimes() {
        return table.find(ColumnRole.TIMESTAMP).isEmpty();
    }

    private Optional<String> time() {
        return table.time()
                .filter(any ->
                        hasCaptureTimes() || table.find(ColumnRole.TIMESTAMP).equals(table.timeColumn()));
    }

    private String digest(Connection connection, ColumnRole role, String converter) throws SQLException {
        Optional<CatalogTable.Column> column = table.find(role).filter(each -> PUBLISHED_AS_TEXT.contains(each.type()));
        boolean comparable = column.isPresent()
                && PLAIN_CONVERTERS.contains(pipeline.settings().plugin(converter))
                && keepsContent()
                && Sql.isTrue(
                        connection,
                        "has_column_privilege(?, ?, 'SELECT')",
                        table.id().sql(),
                        column.get().name());
        return comparable ? ContentDigest.sql(table.sql(role)) : "NULL::bytea";
    }

    /** Without a connector's class, the configuration is only assumed. */
    private boolean keepsContent() {
        ConnectorSettings settings = pipeline.settings();
        return settings.text("connector.class").isPresent()
                && settings.raw().keySet().stream().noneMatch(CHANGES_COLUMNS.asMatchPredicate())
                && settings.list("transforms").stream()
                        .map(alias -> settings.plugin("transforms." + alias + ".type"))
                        .allMatch(KEEPS_CONTENT.asMatchPredicate());
    }
}
