package io.outboxcdc.cli.verify;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The outbox as it is, and the query that reads what the comparison needs of it.
 *
 * @param table the table's name, quoted where that is needed
 * @param types the columns and their types
 * @param marked whether it has the relay's marks: rows without one are the relay's, also when a hand-over has given new ones to the connector
 * @param relayed whether the polling relay publishes what is written now: see {@code sql/65_polling.sql}
 * @param validatesInput whether the server can tell JSON from other text without an error, as from PostgreSQL 16 on
 */
record OutboxColumns(String table, Map<String, String> types, boolean marked, boolean relayed, boolean validatesInput) {

    /** The order in which the relay publishes the events of an aggregate. */
    static final OrderSource RELAYS_ORDER = new OrderSource.Column("seq");

    private static final String CREATED_AT = "created_at";
    private static final String PUBLISHED_AT = "published_at";

    /** In place of the time of a row that the relay has not published yet: later than all others. */
    static final long UNPUBLISHED = Long.MAX_VALUE;

    static OutboxColumns read(Connection connection, String table) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement("""
                SELECT a.attrelid::regclass::text, a.attname, format_type(a.atttypid, NULL), a.atthasdef
                FROM pg_attribute a
                WHERE a.attrelid = to_regclass(?) AND a.attnum > 0 AND NOT a.attisdropped
                ORDER BY a.attnum""")) {
            query.setString(1, table);
            Map<String, String> types = new LinkedHashMap<>();
            String name = table;
            boolean relayed = false;
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    name = rows.getString(1);
                    types.put(rows.getString(2), rows.getString(3));
                    relayed |= rows.getString(2).equals(PUBLISHED_AT) && !rows.getBoolean(4);
                }
            }
            boolean marked = types.keySet().containsAll(List.of(PUBLISHED_AT, "seq", "attempts"));
            OutboxColumns columns = new OutboxColumns(
                    name,
                    types,
                    marked,
                    relayed && marked,
                    connection.getMetaData().getDatabaseMajorVersion() >= 16);
            columns.check(table);
            return columns;
        }
    }

    boolean hasTime() {
        return types.containsKey(CREATED_AT);
    }

    /**
     * The rights that the query needs, as a statement for the owner.
     *
     * @param sinceCommit whether rows are chosen by the time of their commit
     */
    String grant(String role, OrderSource order, boolean sinceCommit) {
        List<String> columns = new ArrayList<>(List.of("id", typeColumn(), aggregateColumn()));
        if (hasTime()) {
            columns.add(CREATED_AT);
        }
        if (sinceCommit || order instanceof OrderSource.CommitTime) {
            columns.add("xmin");
        }
        if (order instanceof OrderSource.CommitTime) {
            columns.addAll(List.of("xmax", "cmin"));
        } else if (order instanceof OrderSource.Column counter) {
            columns.add(quoted(counter.column()));
        } else if (order instanceof OrderSource.Member member) {
            columns.add(quoted(member.column()));
        }
        if (marked) {
            columns.add(PUBLISHED_AT);
        }
        return "GRANT SELECT (%s) ON %s TO %s".formatted(String.join(", ", columns), table, role);
    }

    /**
     * Reads id, type, aggregate, time in microseconds, the two numbers of the order, and whether the row was asked for; its
     * parameters are those of the choice.
     */
    String query(OrderSource order, RowChoice choice) {
        // The last years that a timestamp can have are beyond microseconds in a bigint.
        String micros = hasTime()
                ? "CASE WHEN isfinite(created_at) THEN"
                        + " (extract(epoch FROM least(created_at, '9999-12-31')) * 1000000)::bigint END"
                : "NULL::bigint";
        if (marked) {
            micros = "CASE WHEN published_at IS NULL THEN %d ELSE %s END".formatted(UNPUBLISHED, micros);
        }
        String select = "SELECT id::text, %s::text, %s::text, %s, %s, "
                .formatted(typeColumn(), aggregateColumn(), micros, sequence(order));
        String from = " FROM " + table + " WHERE ";
        // With OR in place of the union the server cannot join, and may read the table once for each row.
        return select
                + choice.asked()
                + from
                + choice.read()
                + choice.sharingAnId()
                        .map(others -> " UNION ALL " + select + "false" + from + others)
                        .orElse("");
    }

    /** Asks for the last row that the relay has not published; 0 when it has published all. */
    String lastUnpublished() {
        return "SELECT coalesce(max(seq), 0)::text FROM %s WHERE published_at IS NULL".formatted(table);
    }

    /** Asks whether the relay has published all rows up to this one. */
    String isPublishedUpTo(String seq) {
        return "SELECT NOT EXISTS (SELECT FROM %s WHERE published_at IS NULL AND seq <= %s)".formatted(table, seq);
    }

    String typeColumn() {
        return either("aggregatetype", "aggregate_type");
    }

    private String aggregateColumn() {
        return either("aggregateid", "aggregate_id");
    }

    private String sequence(OrderSource order) {
        if (order instanceof OrderSource.CommitTime) {
            // Whoever deleted or locked the row may have overwritten the command's number.
            return "CASE WHEN xmax::text = '0' THEN"
                    + " (extract(epoch FROM pg_xact_commit_timestamp(xmin)) * 1000000)::bigint END, cmin::text::bigint";
        }
        if (order instanceof OrderSource.Column counter) {
            return counter(quoted(counter.column()) + "::text");
        }
        if (order instanceof OrderSource.Member member) {
            String path = member.path().stream().map(OutboxColumns::literal).collect(Collectors.joining(", "));
            String column = quoted(member.column());
            String value = "(%s::jsonb #>> ARRAY[%s])".formatted(column, path);
            return counter(
                    validatesInput && !"jsonb".equals(types.get(member.column()))
                            ? "(CASE WHEN pg_input_is_valid(%s::text, 'jsonb') THEN %s END)".formatted(column, value)
                            : value);
        }
        return "NULL::bigint, 0";
    }

    private static String counter(String text) {
        return "CASE WHEN %1$s ~ '^-?[0-9]{1,18}$' THEN %1$s::bigint END, 0".formatted(text);
    }

    private String either(String stock, String ours) {
        // As the router chooses: where both exist, the stock router's.
        return types.containsKey(stock) ? stock : ours;
    }

    private void check(String asked) {
        if (types.isEmpty()) {
            throw new CannotVerifyException(
                    "There is no table %s in this database. Name the outbox with --table.".formatted(asked));
        }
        List<String> missing = Stream.of("id", typeColumn(), aggregateColumn())
                .filter(column -> !types.containsKey(column))
                .toList();
        if (!missing.isEmpty()) {
            throw new CannotVerifyException("Table %s has no column %s; it has %s. Name the outbox with --table."
                    .formatted(table, String.join(", ", missing), String.join(", ", types.keySet())));
        }
    }

    void check(OrderSource order) {
        String column = order instanceof OrderSource.Column counter
                ? counter.column()
                : order instanceof OrderSource.Member member ? member.column() : "id";
        if (!types.containsKey(column)) {
            throw new CannotVerifyException("--order-by names column %s, which table %s has not; it has %s."
                    .formatted(column, table, String.join(", ", types.keySet())));
        }
        if (order instanceof OrderSource.Member && "bytea".equals(types.get(column))) {
            throw new CannotVerifyException(
                    "--order-by points into column %s of table %s, which is bytea. Name a column of JSON or text, a counter, or commit-time."
                            .formatted(column, table));
        }
    }

    private static String quoted(String identifier) {
        return '"' + identifier.replace("\"", "\"\"") + '"';
    }

    private static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }
}
