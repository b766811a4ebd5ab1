package io.outboxcdc.router.internal.decode;

import org.apache.kafka.connect.data.Struct;

import java.util.List;
import java.util.Optional;

/**
 * The outbox table as one schema of its rows describes it: where each part of an event is found. Worked out once per
 * schema by {@link OutboxTableReader}.
 *
 * @param all           every column, in the table's order
 * @param timestamp     the column of the record's time, with the way to read it
 * @param spanContext   the stock router's tracing column
 * @param placedHeaders the columns that become headers as they are
 * @param envelope      what holds the payload, if columns are placed beside it
 * @param partition     the column that names the record's partition
 * @param untyped       the columns in use whose type was dropped, or that a held row lacks
 */
public record OutboxTable(
        List<Column> all,
        Column id,
        Column key,
        Column aggregateType,
        Column payload,
        Optional<Column> eventType,
        Optional<Column> headers,
        Optional<TimeColumn> timestamp,
        Optional<Column> spanContext,
        List<PlacedColumn> placedHeaders,
        Optional<PayloadEnvelope> envelope,
        Optional<Column> partition,
        List<Column> untyped) {

    /** A column in use whose value is lost, or would change if it were taken as text. */
    public Optional<Column> undecodable(Struct row) {
        return untyped.isEmpty()
                ? Optional.empty()
                : untyped.stream()
                        .filter(column -> column.of(row) == null || !isUsedAsText(column))
                        .findFirst();
    }

    private boolean isUsedAsText(Column column) {
        return column.equals(aggregateType)
                || column.equals(eventType.orElse(null))
                || placedHeaders.stream().anyMatch(placed -> placed.column.equals(column));
    }

    public record TimeColumn(Column column, TimeFormat format) {}

    /**
     * A column that is copied into the record.
     *
     * @param name the header or field that the column becomes
     */
    public record PlacedColumn(Column column, String name) {}
}
