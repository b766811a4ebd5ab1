package io.outboxcdc.router.internal.smt.decode;

import io.outboxcdc.router.internal.smt.config.Placement;
import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.config.Settings;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the outbox's columns in a row schema, and reports all missing columns and unsupported types together. */
final class OutboxTableReader {

    private static final Logger LOG = LoggerFactory.getLogger(OutboxTableReader.class);
    private static final Set<Schema.Type> INTEGER_TYPES =
            EnumSet.of(Schema.Type.INT8, Schema.Type.INT16, Schema.Type.INT32, Schema.Type.INT64);
    private static final Set<Schema.Type> VERSION_TYPES =
            EnumSet.of(Schema.Type.INT8, Schema.Type.INT16, Schema.Type.INT32);
    private static final Set<Schema.Type> HEADERS = EnumSet.of(Schema.Type.STRING, Schema.Type.MAP);

    private final Schema rows;
    private final List<String> problems = new ArrayList<>();

    /** For each option without a column, the names that it accepts. */
    private final List<List<String>> missing = new ArrayList<>();

    /** The columns that are unusable or whose type was dropped. A column appears once for each option that uses it. */
    private final List<Column> untyped = new ArrayList<>();

    /** The table had these columns, so rows lack one only if the publication omitted it. */
    private Set<String> unpublished = Set.of();

    /** The columns that the router reads. Others may be private, and stay out of dead letters. */
    private final Set<String> used = new HashSet<>();

    /** The rows' columns that the table may no longer have. */
    private List<String> formerNames = List.of();

    private boolean maybeRenamed;
    private boolean maybeDropped;

    private OutboxTableReader(Schema rows) {
        this.rows = rows;
    }

    /** @throws DataException if the table does not match the configured columns, which must fail the task */
    static OutboxTable read(Schema rows, Settings.Columns names, String tableName) {
        OutboxTableReader reader = new OutboxTableReader(rows);
        OutboxTable table = reader.table(names);
        if (!reader.problems.isEmpty()) {
            throw new DataException("Table " + tableName + " cannot be read as an outbox: "
                    + String.join("; ", reader.problems) + ". Columns found: "
                    + rows.fields().stream().map(Field::name).collect(Collectors.joining(", "))
                    + ". Fix the option, or add the column to the table and the publication's column list. If this table"
                    + " is not an outbox, list the outboxes in the router's own transforms.<alias>."
                    + RouterOption.TABLES.key + ". If the column's type was dropped, use"
                    + " OutboxConnector or add DroppedTypeConverter to converters.");
        }
        return table;
    }

    static Optional<OutboxTable> ifFits(Schema rows, Settings.Columns names) {
        OutboxTableReader reader = new OutboxTableReader(rows);
        OutboxTable table = reader.table(names);
        return reader.problems.isEmpty() ? Optional.of(table) : Optional.empty();
    }

    /** Whether the only mismatch is that the rows lack columns which the table has now. */
    static boolean predates(Schema rows, Settings.Columns names, CurrentColumns now) {
        OutboxTableReader reader = new OutboxTableReader(rows);
        reader.table(names);
        return reader.problems.size() == reader.missing.size()
                && reader.missing.stream().noneMatch(accepted -> Collections.disjoint(accepted, now.captured()));
    }

    /**
     * Maps the columns of rows that predate a column change. Omits the missing columns that an event can do without. Any other
     * mismatch makes each row a dead letter. So does a column that was unpublished or may have been renamed, because omitting
     * it would lose its value.
     */
    static OutboxTable readPartly(
            Schema rows, Settings.Columns names, Optional<CurrentColumns> now, SourcePosition position) {
        OutboxTableReader reader = new OutboxTableReader(rows);
        reader.unpublished = now.flatMap(columns -> position.transaction().map(columns::olderThan))
                .orElse(Set.of());
        reader.formerNames = rows.fields().stream()
                .map(Field::name)
                .filter(name -> now.isEmpty() || !now.get().all().containsKey(name))
                .toList();
        reader.maybeRenamed = now.isPresent() && !reader.formerNames.isEmpty();
        reader.maybeDropped = now.filter(CurrentColumns::droppedTypesOmitted).isPresent();
        OutboxTable table = reader.table(names);
        LOG.warn(
                "Rows with schema {} predate a column change: {}. They {}.",
                rows.name(),
                String.join("; ", reader.problems),
                table.untyped().isEmpty() ? "are published without those columns" : "may become dead letters");
        return table;
    }

    private OutboxTable table(Settings.Columns names) {
        Column id = essential(RouterOption.EVENT_ID, List.of(names.id()));
        Column key = essential(RouterOption.EVENT_KEY, names.key());
        Column type = essential(RouterOption.ROUTE_BY, names.aggregateType());
        Column payload = essential(RouterOption.PAYLOAD, List.of(names.payload()));
        requireType(RouterOption.ROUTE_BY, type, EnumSet.of(Schema.Type.STRING), "text");

        Optional<Column> eventType =
                names.eventType().isEmpty() ? Optional.empty() : required(RouterOption.EVENT_TYPE, names.eventType());
        Optional<Column> headers = names.headers().flatMap(name -> required(RouterOption.HEADERS, List.of(name)));
        headers.ifPresent(column -> requireType(RouterOption.HEADERS, column, HEADERS, "json, jsonb, text or hstore"));
        Optional<OutboxTable.TimeColumn> timestamp = names.timestamp()
                .flatMap(name -> required(RouterOption.TIMESTAMP, List.of(name)))
                .flatMap(this::timeColumn);
        // This option has a default column name, so a table without that column is valid.
        Optional<Column> spanContext =
                find(names.spanContext()).filter(column -> column.schema().type() == Schema.Type.STRING);
        List<OutboxTable.PlacedColumn> placedHeaders = placed(names, Placement.Target.HEADER);
        Optional<PayloadEnvelope> envelope = envelope(names);
        Optional<Column> partition = partition(names);

        return new OutboxTable(
                rows.fields().stream()
                        .filter(field -> used.contains(field.name()))
                        .map(Column::new)
                        .toList(),
                id,
                key,
                type,
                payload,
                eventType,
                headers,
                timestamp,
                spanContext,
                placedHeaders,
                envelope,
                partition,
                List.copyOf(untyped));
    }

    private Optional<Column> placed(Placement placement, Settings.Columns names) {
        return names.ignoreMissing()
                ? find(placement.column())
                : required(RouterOption.PLACEMENTS, List.of(placement.column()));
    }

    private List<OutboxTable.PlacedColumn> placed(Settings.Columns names, Placement.Target target) {
        return names.placed().stream()
                .filter(placement -> placement.target() == target)
                .flatMap(placement -> placed(placement, names).stream()
                        .map(column -> new OutboxTable.PlacedColumn(column, placement.name())))
                .toList();
    }

    /** Any {@code envelope} placement creates an envelope, even if all its columns are missing and ignored. */
    private Optional<PayloadEnvelope> envelope(Settings.Columns names) {
        if (names.placed().stream().noneMatch(placement -> placement.target() == Placement.Target.ENVELOPE)) {
            return Optional.empty();
        }
        Optional<Column> version =
                names.schemaVersion().flatMap(name -> required(RouterOption.SCHEMA_VERSION, List.of(name)));
        version.ifPresent(
                column -> requireType(RouterOption.SCHEMA_VERSION, column, VERSION_TYPES, "smallint or integer"));
        return Optional.of(new PayloadEnvelope(rows.name(), placed(names, Placement.Target.ENVELOPE), version));
    }

    /** If several columns have the placement {@code partition}, the last one wins, as in the stock router. */
    private Optional<Column> partition(Settings.Columns names) {
        Optional<Column> partition = placed(names, Placement.Target.PARTITION).stream()
                .map(OutboxTable.PlacedColumn::column)
                .reduce((earlier, later) -> later);
        partition.ifPresent(column -> requireType(RouterOption.PLACEMENTS, column, INTEGER_TYPES, "an integer type"));
        return partition;
    }

    private Optional<OutboxTable.TimeColumn> timeColumn(Column column) {
        Optional<TimeFormat> format = TimeFormat.of(column.schema());
        if (format.isEmpty()) {
            requireType(RouterOption.TIMESTAMP, column, Set.of(), "timestamptz or timestamp");
        }
        return format.map(known -> new OutboxTable.TimeColumn(column, known));
    }

    private Column essential(RouterOption option, List<String> names) {
        return required(option, names).orElseGet(() -> unusable(names.get(0)));
    }

    private Column unusable(String name) {
        Column absent = Column.absent(name, maybeDropped);
        untyped.add(absent);
        return absent;
    }

    private Optional<Column> required(RouterOption option, List<String> names) {
        Optional<Column> column =
                names.stream().flatMap(name -> find(name).stream()).findFirst();
        if (column.isEmpty()) {
            problems.add("there is no column " + String.join(" or ", names) + " (" + option.key + ")");
            missing.add(names);
            used.addAll(formerNames); // one of them may have the value, of which a dead letter can be the last copy
            if (maybeRenamed || !Collections.disjoint(names, unpublished)) {
                unusable(names.get(0));
            }
        }
        return column;
    }

    private Optional<Column> find(String name) {
        used.add(name);
        Optional<Column> column = Optional.ofNullable(rows.field(name)).map(Column::new);
        column.filter(Column::hasDroppedType).ifPresent(untyped::add);
        return column;
    }

    private void requireType(RouterOption option, Column column, Set<Schema.Type> types, String wanted) {
        Schema schema = column.schema();
        if (!types.contains(schema.type()) && !column.hasDroppedType()) {
            unusable(column.name());
            problems.add("column " + column.name() + " (" + option.key + ") comes as " + schema.type()
                    + (schema.name() == null ? "" : " " + schema.name()) + " and must be " + wanted);
        }
    }
}
