package io.outboxcdc.router.internal.smt.decode;

import io.outboxcdc.router.internal.smt.model.BinaryText;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

import java.util.Optional;

/**
 * An inserted outbox row, whose columns are read on demand. NULL is returned as null, never as the column's default.
 *
 * @param table the columns of {@code row}
 * @param row the row, which is never modified
 * @param envelope the reader for the fields of {@code change}
 * @param change Debezium's change event that contains the row
 */
public record OutboxEvent(OutboxTable table, Struct row, Envelope envelope, Struct change) implements Change {

    public Optional<String> database() {
        return envelope.sourceText(change, "db");
    }

    /** When the connector read the change, in milliseconds since 1970. */
    public @Nullable Long capturedAt() {
        return envelope.capturedAt(change);
    }

    /** When the change was committed, in milliseconds since 1970. */
    public @Nullable Long committedAt() {
        return envelope.sourceValue(change, "ts_ms") instanceof Long millis ? millis : null;
    }

    /** The connector's logical name, its {@code topic.prefix}. */
    public Optional<String> connector() {
        return envelope.sourceText(change, "name");
    }

    /** The change's position in the stream, as Debezium writes it in {@code source.sequence}. */
    public Optional<String> sequence() {
        return envelope.sourceText(change, "sequence");
    }

    /** Whether the event came from a logical decoding message, and so has no row in a table. */
    public boolean isMessage() {
        return envelope.isMessage();
    }

    public SourcePosition source() {
        return envelope.position(change);
    }

    public Optional<BinlogPosition> binlog() {
        return envelope.binlog(change);
    }

    public @Nullable Object id() {
        return headerValue(table.id());
    }

    /** A column's value for a header. MySQL stores UUIDs as bytes, so its binary columns become text. */
    public @Nullable Object headerValue(Column column) {
        return becomesText(column) ? BinaryText.ofMySql(column.of(row)) : column.of(row);
    }

    public Schema headerSchema(Column column) {
        return becomesText(column) ? Schema.OPTIONAL_STRING_SCHEMA : column.schema();
    }

    private boolean becomesText(Column column) {
        return envelope.isBinlog()
                && column.schema().type() == Schema.Type.BYTES
                && !Decimal.LOGICAL_NAME.equals(column.schema().name());
    }

    public @Nullable Object key() {
        return table.key().of(row);
    }

    public @Nullable String aggregateType() {
        return (String) table.aggregateType().of(row);
    }

    public @Nullable Object headers() {
        Column column = table.headers().orElse(null);
        return column == null ? null : column.of(row);
    }

    public @Nullable String spanContext() {
        Column column = table.spanContext().orElse(null);
        return column == null ? null : (String) column.of(row);
    }
}
