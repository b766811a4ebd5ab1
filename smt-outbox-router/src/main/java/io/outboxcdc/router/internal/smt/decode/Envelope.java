package io.outboxcdc.router.internal.smt.decode;

import io.outboxcdc.router.internal.smt.config.Settings;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads the fields of Debezium's change envelope, and looks up once per schema those that every event needs. Fields
 * that only some connectors or versions write may be missing, as may the whole {@code source} block.
 */
public final class Envelope {

    private static final String SUFFIX = ".Envelope";

    private static final List<String> SIGNAL_COLUMNS = List.of("id", "type", "data");

    private final Column operation;
    private final @Nullable Column after;
    private final @Nullable Column capturedAt;
    private final @Nullable Column source;
    private final @Nullable Column sourceSchema;
    private final @Nullable Column sourceTable;
    private final Optional<TableName> nameInSchema;
    private final boolean message;
    private final boolean binlog;
    private volatile @Nullable OutboxTable outbox;
    private volatile @Nullable Outdated outdated;

    /**
     * How to read rows that predate a configured column. It applies only up to {@code lsn}, because later rows should have the
     * column.
     */
    private record Outdated(OutboxTable table, long lsn) {}

    /** Whether records of this schema are row changes. Like the stock router, it decides by the schema's name. */
    public static boolean isChange(@Nullable Schema schema) {
        return schema != null && schema.name() != null && schema.name().endsWith(SUFFIX);
    }

    Envelope(Schema schema) {
        Column op = column(schema, "op");
        if (op == null) {
            throw new DataException("Record with schema " + schema.name()
                    + " is not a change record: op is not a valid field name. Put the router before transforms"
                    + " that unwrap change records.");
        }
        operation = op;
        after = column(schema, "after");
        capturedAt = column(schema, "ts_ms");
        source = column(schema, "source");
        Schema position = source == null ? null : source.schema();

        binlog = column(position, "file") != null;
        // MySQL has no schemas: the database qualifies a table.
        sourceSchema = column(position, binlog ? "db" : "schema");
        sourceTable = column(position, "table");

        message = MessageReader.isMessage(schema);
        nameInSchema = message
                ? Optional.empty()
                : TableName.lastPartsOf(schema.name().substring(0, schema.name().length() - SUFFIX.length()));
    }

    /** Debezium's code of the operation, such as {@code c} for an INSERT. */
    String operation(Struct change) {
        if (operation.of(change) instanceof String code) {
            return code;
        }
        throw new DataException("Change record with schema " + change.schema().name() + " names no operation in op.");
    }

    @Nullable
    Struct after(Struct change) {
        return after == null ? null : (Struct) after.of(change);
    }

    @Nullable
    Long capturedAt(Struct change) {
        return capturedAt != null && capturedAt.of(change) instanceof Long millis ? millis : null;
    }

    /** A text of the source block; empty also if it has no characters. */
    Optional<String> sourceText(Struct change, String name) {
        return sourceValue(change, name) instanceof String text && !text.isEmpty()
                ? Optional.of(text)
                : Optional.empty();
    }

    @Nullable
    Object sourceValue(Struct change, String name) {
        Struct position = source(change);
        return position == null || position.schema().field(name) == null ? null : position.getWithoutDefault(name);
    }

    /** Whether this is the envelope of logical decoding messages, which belong to no table. */
    boolean isMessage() {
        return message;
    }

    Optional<TableName> table(Struct change) {
        Struct position = source(change);
        String schema = position == null ? null : text(sourceSchema, position);
        String table = position == null ? null : text(sourceTable, position);
        return schema == null || table == null ? nameInSchema : Optional.of(new TableName(schema, table));
    }

    SourcePosition position(Struct change) {
        return new SourcePosition(
                table(change),
                sourceValue(change, "lsn") instanceof Long lsn
                        ? Optional.of(String.format("%X/%X", lsn >>> 32, lsn & 0xFFFF_FFFFL))
                        : Optional.empty(),
                Optional.ofNullable(sourceValue(change, binlog ? "gtid" : "txId"))
                        .map(Object::toString));
    }

    /** Whether the changes come from MySQL or MariaDB. */
    boolean isBinlog() {
        return binlog;
    }

    /**
     * The change's binlog position. Empty for PostgreSQL, and for the rows of a snapshot, which all report the position where
     * streaming starts.
     */
    Optional<BinlogPosition> binlog(Struct change) {
        return binlog
                        && !operation(change).equals("r")
                        && sourceValue(change, "pos") instanceof Long offset
                        && sourceValue(change, "row") instanceof Integer row
                ? sourceText(change, "file").map(file -> new BinlogPosition(file, offset, row))
                : Optional.empty();
    }

    /** Resolves the outbox's columns from the first row, and reuses them for all rows of this schema. */
    OutboxTable outbox(Struct row, Settings.Columns columns, ConnectRecord<?> record, SourceCatalog catalog) {
        OutboxTable known = outbox;
        if (known != null) {
            return known;
        }
        Struct change = (Struct) record.value();
        Outdated earlier = outdated;
        if (earlier == null && OutboxTableReader.ifFits(row.schema(), columns).isEmpty()) {
            earlier = table(change)
                    .flatMap(name -> catalog.columns(record, name))
                    .filter(now -> OutboxTableReader.predates(row.schema(), columns, now))
                    .map(now -> new Outdated(
                            OutboxTableReader.readPartly(row.schema(), columns, Optional.of(now), position(change)),
                            now.lsn()))
                    .orElse(null);
            outdated = earlier;
        }
        if (earlier != null && wasInsertedBefore(change, earlier.lsn)) {
            return earlier.table;
        }
        known = OutboxTableReader.read(row.schema(), columns, position(change).tableOrUnknown());
        outbox = known;
        return known;
    }

    private boolean wasInsertedBefore(Struct change, long limit) {
        return operation(change).equals("c") && sourceValue(change, "lsn") instanceof Long lsn && lsn < limit;
    }

    OutboxTable heldOutbox(
            Struct change,
            Struct row,
            Settings.Columns current,
            Optional<Settings.Columns> heldWith,
            Supplier<Optional<CurrentColumns>> now) {
        OutboxTable known = outbox;
        if (known == null) {
            known = OutboxTableReader.ifFits(row.schema(), current)
                    .or(() -> heldWith.flatMap(earlier -> OutboxTableReader.ifFits(row.schema(), earlier)))
                    .orElseGet(() -> OutboxTableReader.readPartly(row.schema(), current, now.get(), position(change)));
            outbox = known;
        }
        return known;
    }

    /** Whether the change is of Debezium's signal table. A table that can be read as an outbox never is. */
    boolean isSignal(Struct change, Settings.Columns columns, SourceCatalog catalog) {
        if (outbox != null || outdated != null || after == null) {
            return false;
        }
        Schema rows = after.schema();
        return table(change)
                        .filter(name -> isSignalTable(
                                catalog.signalTables(sourceText(change, "name").orElse("")), name, rows))
                        .isPresent()
                && OutboxTableReader.ifFits(rows, columns).isEmpty();
    }

    private static boolean isSignalTable(Optional<List<String>> configured, TableName table, Schema rows) {
        if (configured.isPresent()) {
            return configured.get().stream().anyMatch(table.toString()::equalsIgnoreCase);
        }
        // Guess by name and columns, because Debezium's own task reveals its configuration only after its snapshot.
        return table.table().toLowerCase(Locale.ROOT).contains("signal")
                && rows.fields().stream().map(Field::name).toList().equals(SIGNAL_COLUMNS);
    }

    private @Nullable Struct source(Struct change) {
        return source == null ? null : (Struct) source.of(change);
    }

    private static @Nullable String text(@Nullable Column column, Struct position) {
        return column != null && column.of(position) instanceof String text && !text.isEmpty() ? text : null;
    }

    private static @Nullable Column column(@Nullable Schema schema, String name) {
        Field field = schema == null || schema.type() != Schema.Type.STRUCT ? null : schema.field(name);
        return field == null ? null : new Column(field);
    }
}
