package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.operations.table.MappedTable;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The rows to read and the rows to compare. Rows outside a time window are read too: they can overtake a compared event, and
 * their records could pass for those of a newer row with the same id.
 *
 * @param asked the condition for compared rows
 * @param read the condition for all rows of the selected types
 * @param sharingAnId the condition for rows of other types with the same id; empty if all types are read
 * @param values the parameters of the three conditions
 */
record RowSelection(String asked, String read, Optional<String> sharingAnId, List<Object> values) {

    static final Duration LONGEST_TRANSACTION = Duration.ofDays(1);

    /**
     * What these options choose.
     *
     * @param sinceCommit whether the server's commit times tell when a row was committed
     * @param onlyTable whether no other table is read
     * @throws CannotVerifyException when a time is asked for, and the table has none
     */
    static RowSelection of(VerifyOptions options, OutboxColumns columns, boolean sinceCommit, boolean onlyTable) {
        MappedTable table = columns.mapped();
        if (options.eventId().isPresent()) {
            return new RowSelection("true", table.idIn(List.of(options.eventId().get())), Optional.empty(), List.of());
        }
        Optional<String> committed = commitTime(columns, sinceCommit);
        List<Object> values = new ArrayList<>();
        List<String> asked = new ArrayList<>(List.of(options.shardFilter().orElse("true")));
        options.since().ifPresent(since -> asked.add(since(since, time(columns), committed, values)));
        options.until().ifPresent(until -> {
            asked.add(time(columns) + " < ?");
            values.add(until.atOffset(ZoneOffset.UTC));
        });
        String all = String.join(" AND ", asked);
        if (options.aggregateTypes().isEmpty()) {
            return new RowSelection(all, "true", Optional.empty(), List.copyOf(values));
        }
        String wanted = table.text(ColumnRole.AGGREGATE_TYPE) + " = ANY (?)";
        if (!onlyTable) {
            // Any row may share its id with a selected row of another table.
            values.add(options.aggregateTypes().toArray(String[]::new));
            return new RowSelection(all + " AND " + wanted, "true", Optional.empty(), List.copyOf(values));
        }
        String sharingAnId = "(%1$s) IS NOT TRUE AND %3$s IN (SELECT %3$s FROM %2$s WHERE %1$s)"
                .formatted(wanted, table.name(), table.sql(ColumnRole.ID));
        values.addAll(Collections.nCopies(3, options.aggregateTypes().toArray(String[]::new)));
        return new RowSelection(all, wanted, Optional.of(sharingAnId), List.copyOf(values));
    }

    RowSelection within(String rows) {
        return new RowSelection(
                asked, read + " AND " + rows, sharingAnId.map(others -> others + " AND " + rows), values);
    }

    private static String time(OutboxColumns columns) {
        return columns.time(true)
                .orElseThrow(
                        () -> new CannotVerifyException(
                                "--since and --until need a time for each row. Table " + columns.table()
                                        + " has no created_at or table.field.event.timestamp column, and track_commit_timestamp is off."));
    }

    private static Optional<String> commitTime(OutboxColumns columns, boolean sinceCommit) {
        if (columns.relayed()) {
            // The relay's mark overwrites the time of a row's commit, and comes after it.
            return Optional.of("coalesce(published_at, 'infinity')");
        }
        return sinceCommit ? Optional.of(OutboxColumns.COMMIT_TIME) : Optional.empty();
    }

    private static String since(Instant time, String created, Optional<String> committed, List<Object> values) {
        if (committed.isEmpty()) {
            values.add(time.atOffset(ZoneOffset.UTC));
            return created + " >= ?";
        }
        // A row is created before its commit, so a run in between has missed it.
        values.add(time.minus(LONGEST_TRANSACTION).atOffset(ZoneOffset.UTC));
        values.add(time.atOffset(ZoneOffset.UTC));
        values.add(time.atOffset(ZoneOffset.UTC));
        return "%1$s >= ? AND (%1$s >= ? OR %2$s >= ?)".formatted(created, committed.get());
    }
}
