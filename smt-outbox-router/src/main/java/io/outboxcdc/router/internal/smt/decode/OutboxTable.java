package io.outboxcdc.router.internal.smt.decode;

import org.apache.kafka.connect.data.Struct;

import java.util.List;
import java.util.Optional;

/**
 * Maps the parts of an event to the columns of the outbox table. {@link OutboxTableReader} creates one per row schema.
 *
 * @param used the columns that the router reads, in the table's order
 * @param timestamp the column for the record timestamp, and its format
 * @param spanContext the stock router's tracing column
 * @param placedHeaders the columns that are copied to headers unchanged
 * @param envelope wraps the payload, if any column has the placement {@code envelope}
 * @param partition the column for the record's partition
 * @param untyped the columns in use whose PostgreSQL type was dropped, or that an older row lacks
 */
public record OutboxTable(
        List<Column> used,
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

    /** Finds an {@code untyped} column that makes the row unusable: its value is missing, or would change if read as text. */
    public Optional<Column> undecodable(Struct row) {
        return untyped.isEmpty()
                ? Optional.empty()
                : untyped.stream()
                        .filter(column -> column.of(row) == null || !isUsedAsText(column))
                        .findFirst();
    }

    /** Whether Debezium gave no value for a column in use whose type was dropped. That cannot be taken for NULL. */
    public boolean lacksValue(Struct row) {
        return untyped.stream().anyMatch(column -> column.hasDroppedType() && column.of(row) == null);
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
