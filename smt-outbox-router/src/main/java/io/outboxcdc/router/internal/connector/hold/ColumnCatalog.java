package io.outboxcdc.router.internal.connector.hold;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.relational.Tables.ColumnNameFilter;
import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.router.internal.smt.decode.CurrentColumns;
import io.outboxcdc.router.internal.smt.decode.TableName;

import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads a table's current columns with the connector's credentials. Used only for rows that do not fit the router's options. */
public record ColumnCatalog(StreamSettings settings, DatabaseRetry retry) {

    /**
     * Selects a table's columns, and which of them are published. PostgreSQL 14 has no column lists, and only 18 can publish a
     * generated column.
     */
    private static final String COLUMNS = """
            SELECT array_agg(attname::text),
                coalesce(array_agg(attname::text) FILTER (WHERE coalesce(listed @> to_jsonb(attname::text), true)
                    AND (attgenerated = '' OR current_setting('server_version_num')::int >= 180000)), '{}'),
                CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END - '0/0'::pg_lsn,
                array_agg(a.xmin::text::bigint)
            FROM pg_class c
            JOIN pg_namespace n ON n.oid = relnamespace
            JOIN pg_attribute a ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped
            LEFT JOIN (SELECT schemaname, tablename, to_jsonb(p) -> 'attnames' AS listed FROM pg_publication_tables p WHERE pubname = ?)
                AS published ON (schemaname, tablename) = (nspname, relname)
            WHERE nspname = ? AND relname = ? GROUP BY c.oid""";

    public Optional<CurrentColumns> read(TableName table) {
        return retry.call("read the columns of table " + table, () -> query(table));
    }

    private static Map<String, Integer> definitions(String[] columns, Long[] transactions) {
        return IntStream.range(0, columns.length)
                .boxed()
                .collect(Collectors.toMap(i -> columns[i], i -> transactions[i].intValue()));
    }

    private boolean omitsDroppedTypes() {
        Configuration options = Configuration.from(settings.options().all());
        return !options.getBoolean(PostgresConnectorConfig.INCLUDE_UNKNOWN_DATATYPES)
                && Stream.of(options.getString("converters", "").split(",", -1))
                        .map(alias ->
                                options.getString(alias.strip() + ".type", "").strip())
                        .noneMatch("io.outboxcdc.router.DroppedTypeConverter"::equals);
    }

    private Optional<CurrentColumns> query(TableName table) throws SQLException {
        ColumnNameFilter included = new PostgresConnectorConfig(
                        Configuration.from(settings.options().all()))
                .getColumnFilter();
        try (Session session = Session.plain(settings)) {
            return session.ifAllowed(
                    COLUMNS,
                    row -> new CurrentColumns(
                            definitions((String[]) row.getArray(1).getArray(), (Long[])
                                    row.getArray(4).getArray()),
                            Stream.of((String[]) row.getArray(2).getArray())
                                    .filter(column -> included.matches(null, table.schema(), table.table(), column))
                                    .collect(Collectors.toSet()),
                            row.getLong(3),
                            omitsDroppedTypes()),
                    settings.publication(),
                    table.schema(),
                    table.table());
        }
    }
}
