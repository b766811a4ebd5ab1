package io.outboxcdc.delivery.rule;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.topic.ContentDigest;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.TableName;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** What a table's rows have in common with their records, besides the id. */
record RowIdentity(Pipeline pipeline, MappedTable table) {
    private static final ObjectMapper JSON = new ObjectMapper();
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
        return "SELECT %s AS id, coalesce(%s, '') AS type, %s AS created, %s AS committed, %s AS key, %s AS payload, %s AS placed, %s AS headers FROM %s WHERE "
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
                        placedHeaders(connection),
                        headersColumn(connection),
                        table.name());
    }

    /** How far a row's time may differ from the clock of its record. */
    Duration margin() {
        return hasCaptureTimes() ? MappedTable.clockMargin(List.of(table)) : Duration.ZERO;
    }

    /** Whether a record has the key, the payload and every header that the current row of {@link #query} would give it. */
    static boolean isIdentical(ConsumerRecord<byte[], byte[]> record, ResultSet row) throws SQLException {
        return ContentDigest.match(record.key(), row.getBytes("key"))
                && ContentDigest.match(record.value(), row.getBytes("payload"))
                && hasHeaders(record, row.getString("placed"))
                && hasHeaders(record, row.getString("headers"));
    }

    private static boolean hasHeaders(ConsumerRecord<?, ?> record, @Nullable String json) {
        try {
            return json != null
                    && JSON.readTree(json)
                            .propertyStream()
                            .allMatch(header -> HeaderText.of(record.headers(), header.getKey())
                                    .equals(Optional.ofNullable(
                                            header.getValue().asText(null))));
        } catch (JsonProcessingException invalid) {
            return false;
        }
    }

    /** SQL for a JSON object of the headers that come from single columns. */
    private String placedHeaders(Connection connection) throws SQLException {
        Map<String, String> columns = new TreeMap<>();
        table.find(ColumnRole.EVENT_TYPE).ifPresent(type -> {
            ConnectorSettings options = table.router().options();
            options.text("event.type.header").ifPresent(header -> columns.put(header, type.name()));
            if (options.flag("cloudevents.headers", false)) {
                columns.put("ce_type", type.name());
            }
        });
        table.router().placements().stream()
                .filter(each ->
                        each.target().equals("header") && table.columns().containsKey(each.column()))
                .forEach(each -> columns.put(each.name(), each.column()));
        StringJoiner object = new StringJoiner(", ", "jsonb_object(ARRAY[", "]::text[])::text");
        for (Map.Entry<String, String> header : columns.entrySet()) {
            if (!isReadable(connection, header.getValue())) {
                return "NULL";
            }
            object.add(Sql.literal(header.getKey())).add(TableName.quote(header.getValue()) + "::text");
        }
        return object.toString();
    }

    private String headersColumn(Connection connection) throws SQLException {
        Optional<CatalogTable.Column> column = table.find(ColumnRole.HEADERS);
        if (column.isEmpty()) {
            return "'{}'";
        }
        return isReadable(connection, column.get().name())
                ? "coalesce(" + table.text(ColumnRole.HEADERS) + ", '{}')"
                : "NULL";
    }

    private boolean isReadable(Connection connection, String column) throws SQLException {
        return Sql.isTrue(
                connection, "has_column_privilege(?, ?, 'SELECT')", table.id().sql(), column);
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
                && isReadable(connection, column.get().name());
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
