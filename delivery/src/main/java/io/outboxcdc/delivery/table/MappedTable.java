package io.outboxcdc.delivery.table;

import io.outboxcdc.delivery.topic.EventId;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Column;
import io.outboxcdc.sql.TableName;

import java.math.BigInteger;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An outbox table, with SQL expressions for the columns that its router reads.
 *
 * @param name the name for SQL and for messages, quoted and qualified where needed
 * @param columns by name, in table order
 * @param rowFilter what the publication deliberately selects of the table
 */
public record MappedTable(
        TableName id, String name, Router router, Map<String, Column> columns, Optional<RowFilter> rowFilter) {
    private static final String TIMESTAMPTZ = "timestamp with time zone";
    private static final Set<String> INTEGERS = Set.of("smallint", "integer", "bigint");

    private static final String READS_XMIN =
            "SELECT has_column_privilege(attrelid, attnum, 'SELECT') FROM pg_attribute WHERE attrelid = ?::regclass AND attname = 'xmin'";
    /** What common frameworks call a row's creation time. */
    private static final Pattern CREATION_TIME = Pattern.compile("(?i)(created|inserted)_?(at|on|date|time)?(_?utc)?");

    public MappedTable(TableName id, String name, Router router, Map<String, Column> columns) {
        this(id, name, router, columns, Optional.empty());
    }

    public MappedTable withRowFilter(Optional<RowFilter> filter) {
        return new MappedTable(id, name, router, columns, filter);
    }

    /** The SQL condition that the row filter, if any, passes a row. */
    public String published() {
        return rowFilter.map(RowFilter::includes).orElse("true");
    }

    public static boolean hasTimeZone(Column column) {
        return column.type().equals(TIMESTAMPTZ);
    }

    public static List<TableName> ids(List<MappedTable> tables) {
        return tables.stream().map(MappedTable::id).toList();
    }

    /** Whether unrelated events of these tables can have the same id. */
    public static boolean idsMayClash(List<MappedTable> tables) {
        return tables.stream().filter(table -> !table.hasUuids()).count() > 1;
    }

    /** How far a row's creation time may differ from the server's clock. */
    public static Duration clockMargin(List<MappedTable> tables) {
        List<Column> times =
                tables.stream().flatMap(table -> table.timeColumn().stream()).toList();
        if (!times.stream().allMatch(MappedTable::hasTimeZone)) {
            return Duration.ofHours(15);
        }
        return times.stream().allMatch(Column::hasDefault) ? Duration.ZERO : Duration.ofMinutes(10);
    }

    /** Whether this role may read the rows' {@code xmin}. */
    public static boolean showTransactions(Connection connection, List<MappedTable> tables) throws SQLException {
        for (MappedTable table : tables) {
            if (!Sql.isTrue(connection, READS_XMIN, table.id().sql())) {
                return false;
            }
        }
        return true;
    }

    public String sql(ColumnRole role) {
        return TableName.quote(column(role).name());
    }

    public Optional<Column> find(ColumnRole role) {
        return router.column(role, columns.keySet()).map(columns::get);
    }

    /** Like {@link #find}, but a missing column fails the command. */
    public Column column(ColumnRole role) {
        return find(role)
                .orElseThrow(() -> new OperationException(
                        ("Table %s has no column %s (%s). Its columns are %s. Check --table, or pass the column mapping with"
                                        + " --connect-url or --connector-config.")
                                .formatted(
                                        name,
                                        String.join(" or ", router.candidates(role)),
                                        role.option(),
                                        String.join(", ", columns.keySet()))));
    }

    /** Whether ids are UUIDs. Ids of other types may also occur in other tables and other pipelines. */
    public boolean hasUuids() {
        return column(ColumnRole.ID).type().equals("uuid");
    }

    /** Whether the table has the columns of {@code sql/65_polling.sql}. Unmarked rows are the relay's, even after a handover. */
    public boolean hasRelayColumns() {
        return columns.keySet().containsAll(List.of("published_at", "seq", "attempts"));
    }

    /** Whether the polling relay publishes new rows. If a connector does, {@code published_at} has a default. */
    public boolean isRelayed() {
        return hasRelayColumns()
                && !Objects.requireNonNull(columns.get("published_at")).hasDefault();
    }

    /** The names of the columns that every comparison with Kafka reads. */
    public List<String> comparedColumns() {
        Stream<String> mapped = Stream.concat(
                        Stream.of(ColumnRole.ID, ColumnRole.AGGREGATE_TYPE, ColumnRole.KEY)
                                .map(this::column),
                        timeColumn().stream())
                .map(Column::name);
        return Stream.concat(mapped, rowFilter.stream().flatMap(filter -> filter.columns().stream()))
                .distinct()
                .toList();
    }

    public boolean hasIntegerIds() {
        return INTEGERS.contains(column(ColumnRole.ID).type());
    }

    /** Whether the ids may come from a sequence, which a failover or a restore takes back. */
    public boolean mayReuseIds() {
        return hasIntegerIds() || (!hasUuids() && column(ColumnRole.ID).hasDefault());
    }

    public String text(ColumnRole role) {
        return sql(role) + "::text";
    }

    /** The id as the {@code id} header spells it. */
    public String idText() {
        Column column = column(ColumnRole.ID);
        return switch (column.type()) {
            case "bytea" -> "translate(encode(%s, 'base64'), chr(10), '')".formatted(TableName.quote(column.name()));
            // A cast would remove the padding, which the connector keeps.
            case "character" -> "concat(%s)".formatted(TableName.quote(column.name()));
            default -> text(ColumnRole.ID);
        };
    }

    /** A condition that selects these ids through the primary key's index. Ids that the type cannot hold match nothing. */
    public String idIn(List<String> ids) {
        if (hasUuids()) {
            return sql(ColumnRole.ID)
                    + Sql.isAnyOf(
                            ids.stream()
                                    .filter(each -> EventId.parse(each).isPresent())
                                    .toList(),
                            "uuid");
        }
        if (hasIntegerIds()) {
            return sql(ColumnRole.ID)
                    + Sql.isAnyOf(
                            ids.stream()
                                    .filter(each -> each.matches("-?[0-9]{1,19}")
                                            && new BigInteger(each).bitLength() < Long.SIZE)
                                    .toList(),
                            "bigint");
        }
        return idText() + Sql.isAnyOf(ids, "text");
    }

    /** Like {@link #idIn}, for a query that returns ids as {@link #idText} spells them. */
    public String idAmong(String query) {
        String typed = "%s IN (SELECT CASE WHEN %s THEN %s END FROM (%s) AS ids (given))";
        if (hasUuids()) {
            // A regular expression with counts takes several times as long.
            String isUuid =
                    "given LIKE '________-____-____-____-____________' AND given ~ '^[0-9a-f]+-[0-9a-f]+-[0-9a-f]+-[0-9a-f]+-[0-9a-f]+$'";
            return typed.formatted(sql(ColumnRole.ID), isUuid, "given::uuid", query);
        }
        if (hasIntegerIds()) {
            String inRange = "CASE WHEN given::numeric BETWEEN %s AND %s THEN given::bigint END"
                    .formatted(Long.MIN_VALUE, Long.MAX_VALUE);
            return typed.formatted(
                    sql(ColumnRole.ID), "length(given) <= 20 AND given ~ '^(0|-?[1-9][0-9]*)$'", inRange, query);
        }
        return idText() + " IN (" + query + ")";
    }

    /** Like {@link #idAmong}, for ids that were read from this table. Checking each would cost more than finding its row. */
    public String ownIdAmong(String query) {
        return hasUuids() || hasIntegerIds()
                ? "%s IN (SELECT given::%s FROM (%s) AS ids (given))"
                        .formatted(sql(ColumnRole.ID), column(ColumnRole.ID).type(), query)
                : idAmong(query);
    }

    /** A query for the aggregate types of the rows that meet a condition. */
    public String types(String condition) {
        return "SELECT DISTINCT " + text(ColumnRole.AGGREGATE_TYPE) + " FROM " + name + " WHERE " + condition;
    }

    /** The row's creation time, or else the router's event time, which an application may set to any value. */
    public Optional<Column> timeColumn() {
        return Stream.of(
                        Stream.ofNullable(columns.get("created_at")),
                        columns.values().stream()
                                .filter(column ->
                                        CREATION_TIME.matcher(column.name()).matches()),
                        find(ColumnRole.TIMESTAMP).stream())
                .flatMap(Function.identity())
                .filter(column -> column.type().startsWith("timestamp"))
                .findFirst();
    }

    /** SQL for {@link #timeColumn} as {@code timestamptz}. A time without a zone is UTC, as it is for Debezium. */
    public Optional<String> time() {
        return timeColumn()
                .map(column -> hasTimeZone(column)
                        ? TableName.quote(column.name())
                        : "(" + TableName.quote(column.name()) + " AT TIME ZONE 'UTC')");
    }
}
