package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.TableName;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Builds the query that reads one table for the comparison.
 *
 * @param commitTimes whether the server tracks commit timestamps
 * @param validatesInput whether the server can test text for JSON without an error, as PostgreSQL 16 and later can
 */
record OutboxColumns(MappedTable mapped, boolean commitTimes, boolean validatesInput) {
    /** The order in which the relay publishes the events of an aggregate. */
    static final OrderSource RELAYS_ORDER = new OrderSource.Column("seq");

    /** Stands in for the time of a row that the relay has not published yet. */
    static final long UNPUBLISHED = Long.MAX_VALUE;

    static final String COMMIT_TIME = "pg_xact_commit_timestamp(xmin)";

    String table() {
        return mapped.name();
    }

    /** The row's time. The commit time substitutes for a missing column if the query reads it anyway. */
    Optional<String> time(boolean readsCommitTime) {
        return mapped.time().or(() -> Optional.of(COMMIT_TIME).filter(time -> commitTimes && readsCommitTime));
    }

    /** The columns that the query reads. */
    List<String> columnsRead(OrderSource order, boolean sinceCommit) {
        Set<String> columns = new LinkedHashSet<>(mapped.comparedColumns());
        if (sinceCommit) {
            columns.add("xmin");
        }
        columns.addAll(
                switch (order) {
                    case OrderSource.CommitTime _ -> List.of("xmin", "xmax", "cmin");
                    case OrderSource.Column counter -> List.of(counter.column());
                    case OrderSource.Member member -> List.of(member.column());
                    case OrderSource.None _ -> List.of();
                });
        if (mapped.hasRelayColumns()) {
            columns.add("published_at");
        }
        return List.copyOf(columns);
    }

    /** The query for a window of the audit. */
    String query(WindowComparison.Rows rows) {
        return query(
                new OrderSource.None(),
                new RowSelection("true", rows.selected(), Optional.empty(), List.of()),
                rows.time().map(Sql::timestamp).or(mapped::time),
                Labels.bits(rows.facts()) + ", " + rows.replays());
    }

    /** The query for a verification. {@code replays} is SQL for how often a row was replayed. */
    String query(OrderSource order, RowSelection selection, Map<Fact, String> facts, String replays) {
        return query(
                order, selection, time(order instanceof OrderSource.CommitTime), Labels.bits(facts) + ", " + replays);
    }

    /** Reads id, aggregate type, key, time in microseconds, the two numbers of the order, whether the row is selected, and its label. */
    private String query(OrderSource order, RowSelection selection, Optional<String> time, String label) {
        // The latest timestamps overflow a bigint of microseconds. Unlike extract, date_part avoids the slow numeric
        // type.
        String micros = time.map(
                        "CASE WHEN isfinite(%1$s) THEN (date_part('epoch', least(%1$s, '9999-12-31')) * 1000000)::bigint END"
                                ::formatted)
                .orElse("NULL::bigint");
        if (mapped.hasRelayColumns()) {
            micros = "CASE WHEN published_at IS NULL THEN " + UNPUBLISHED + " ELSE " + micros + " END";
        }
        String select = "SELECT %s, %s, %s, %s, %s, "
                .formatted(
                        mapped.idText(),
                        mapped.text(ColumnRole.AGGREGATE_TYPE),
                        mapped.text(ColumnRole.KEY),
                        micros,
                        sequence(order));
        String from = ", " + label + " FROM " + table() + " WHERE ";
        // With OR in place of the union the server cannot join, and may read the table once for each row.
        return select
                + selection.compared()
                + from
                + selection.read()
                + selection
                        .sharingAnId()
                        .map(others -> " UNION ALL " + select + "false" + from + others)
                        .orElse("");
    }

    /** A query for the {@code seq} of the last unpublished row, or 0 if the relay has published all rows. */
    String lastUnpublished() {
        return "SELECT coalesce(max(seq), 0)::text FROM %s WHERE published_at IS NULL".formatted(table());
    }

    /** A query for whether the relay has published all rows up to this one. */
    String isPublishedUpTo(String seq) {
        return "SELECT NOT EXISTS (SELECT FROM %s WHERE published_at IS NULL AND seq <= %s)".formatted(table(), seq);
    }

    private String sequence(OrderSource order) {
        return switch (order) {
            // A delete or row lock may have overwritten the command number.
            case OrderSource.CommitTime _ ->
                "CASE WHEN xmax::text = '0' THEN"
                        + " (date_part('epoch', pg_xact_commit_timestamp(xmin)) * 1000000)::bigint END, cmin::text::bigint";
            case OrderSource.Column(String name) ->
                counter(TableName.quote(column(name).name()) + "::text");
            case OrderSource.Member member -> counter(text(member));
            case OrderSource.None _ -> "NULL::bigint, 0";
        };
    }

    private String text(OrderSource.Member member) {
        String path = member.path().stream().map(Sql::literal).collect(Collectors.joining(", "));
        String column = TableName.quote(member.column());
        String type = column(member.column()).type();
        if (type.equals("bytea")) {
            throw new CannotVerifyException(
                    "--order-by points into column %s of table %s, which is bytea. Use a JSON or text column, a counter, or commit-time."
                            .formatted(column, table()));
        }
        String value = "(%s::jsonb #>> ARRAY[%s])".formatted(column, path);
        return validatesInput && !"jsonb".equals(type)
                ? "(CASE WHEN pg_input_is_valid(%s::text, 'jsonb') THEN %s END)".formatted(column, value)
                : value;
    }

    private static String counter(String text) {
        return "CASE WHEN %1$s ~ '^-?[0-9]{1,18}$' THEN %1$s::bigint END, 0".formatted(text);
    }

    private CatalogTable.Column column(String name) {
        return Optional.ofNullable(mapped.columns().get(name))
                .orElseThrow(() ->
                        new CannotVerifyException("--order-by: table %s has no column %s. Its columns are %s."
                                .formatted(
                                        table(),
                                        name,
                                        String.join(", ", mapped.columns().keySet()))));
    }
}
