package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.model.ColumnRole;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The rows to read and the rows to compare. Rows outside a time window are read too: they can overtake a compared event, and
 * their records could be mistaken for those of a newer row with the same id.
 *
 * @param compared the condition for compared rows
 * @param read the condition for all rows of the selected types
 * @param sharingAnId the condition for rows of other types with the same id; empty if all types are read
 * @param values the parameters of the three conditions
 */
record RowSelection(String compared, String read, Optional<String> sharingAnId, List<Object> values) {

    static final Duration LONGEST_TRANSACTION = Duration.ofDays(1);

    /**
     * Builds the conditions that the options specify for one table.
     *
     * @param sinceCommit whether {@code --since} also selects rows by their commit timestamp
     * @param onlyTable whether no other table is read
     * @throws CannotVerifyException if the options give a time range and the rows have no timestamp
     */
    static RowSelection of(VerifyOptions options, OutboxColumns columns, boolean sinceCommit, boolean onlyTable) {
        MappedTable table = columns.mapped();
        if (options.eventId().isPresent()) {
            return new RowSelection("true", table.idIn(List.of(options.eventId().get())), Optional.empty(), List.of());
        }
        Optional<String> committed = commitTime(columns, sinceCommit);
        List<Object> values = new ArrayList<>();
        List<String> compared = new ArrayList<>(List.of(options.shardFilter().orElse("true")));
        options.since().ifPresent(since -> compared.add(since(since, time(columns), committed, values)));
        options.until().ifPresent(until -> {
            compared.add(time(columns) + " < ?");
            values.add(until.atOffset(ZoneOffset.UTC));
        });
        String inScope = String.join(" AND ", compared);
        if (options.aggregateTypes().isEmpty()) {
            return new RowSelection(inScope, "true", Optional.empty(), List.copyOf(values));
        }
        String hasSelectedType = table.text(ColumnRole.AGGREGATE_TYPE) + " = ANY (?)";
        if (!onlyTable) {
            // Any row may share its id with a selected row of another table.
            values.add(options.aggregateTypes().toArray(String[]::new));
            return new RowSelection(inScope + " AND " + hasSelectedType, "true", Optional.empty(), List.copyOf(values));
        }
        String sharingAnId = "(%1$s) IS NOT TRUE AND %3$s IN (SELECT %3$s FROM %2$s WHERE %1$s)"
                .formatted(hasSelectedType, table.name(), table.sql(ColumnRole.ID));
        values.addAll(Collections.nCopies(3, options.aggregateTypes().toArray(String[]::new)));
        return new RowSelection(inScope, hasSelectedType, Optional.of(sharingAnId), List.copyOf(values));
    }

    RowSelection within(String rows) {
        return new RowSelection(
                compared, read + " AND " + rows, sharingAnId.map(others -> others + " AND " + rows), values);
    }

    private static String time(OutboxColumns columns) {
        return columns.time(true)
                .orElseThrow(
                        () -> new CannotVerifyException(
                                "--since and --until need a time for each row. Table " + columns.table()
                                        + " has no created_at or table.field.event.timestamp column, and track_commit_timestamp is off."));
    }

    private static Optional<String> commitTime(OutboxColumns columns, boolean sinceCommit) {
        if (columns.mapped().isRelayed()) {
            // The relay's UPDATE replaces the row's commit timestamp. Use published_at, which is after the original
            // commit.
            return Optional.of("coalesce(published_at, 'infinity')");
        }
        return sinceCommit ? Optional.of(OutboxColumns.COMMIT_TIME) : Optional.empty();
    }

    private static String since(Instant time, String created, Optional<String> committed, List<Object> values) {
        if (committed.isEmpty()) {
            values.add(time.atOffset(ZoneOffset.UTC));
            return created + " >= ?";
        }
        // Include rows that were created before this time but committed after it, which a run at that time could not
        // see.
        values.add(time.minus(LONGEST_TRANSACTION).atOffset(ZoneOffset.UTC));
        values.add(time.atOffset(ZoneOffset.UTC));
        values.add(time.atOffset(ZoneOffset.UTC));
        return "%1$s >= ? AND (%1$s >= ? OR %2$s >= ?)".formatted(created, committed.get());
    }
}
