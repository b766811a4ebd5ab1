package io.outboxcdc.router.internal.smt.decode;

import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/** A column of the outbox table, looked up once per table schema. */
public final class Column {

    /** The schema name of a column whose PostgreSQL type no longer exists. */
    public static final String DROPPED_TYPE = "io.outboxcdc.DroppedType";

    private final Field field;
    private final @Nullable Object defaultValue;

    /**
     * Stands for a column that an older row lacks, or has with an unusable type. Its value is always null.
     *
     * @param maybeDropped whether Debezium may have omitted it because its type was dropped
     */
    static Column absent(String name, boolean maybeDropped) {
        Schema dropped = SchemaBuilder.string().name(DROPPED_TYPE).optional().build();
        return new Column(new Field(name, -1, maybeDropped ? dropped : Schema.OPTIONAL_STRING_SCHEMA));
    }

    Column(Field field) {
        this.field = field;
        this.defaultValue = field.schema().defaultValue();
    }

    public String name() {
        return field.name();
    }

    public boolean isAbsent() {
        return field.index() < 0;
    }

    boolean hasDroppedType() {
        return DROPPED_TYPE.equals(schema().name());
    }

    public Schema schema() {
        return field.schema();
    }

    /**
     * Returns the row's value, or null for NULL. {@link Struct#get(Field)} would substitute the column's default, which
     * the connector reports as 1970 for {@code DEFAULT now()}.
     */
    @SuppressWarnings("ReferenceEquality") // Struct returns the default instance itself for a null.
    public @Nullable Object of(Struct row) {
        if (isAbsent()) {
            return null;
        }
        Object value = row.get(field);
        // The lookup by name is slower, so it is only for a value that may be the substitute.
        return value != null && value == defaultValue ? row.getWithoutDefault(field.name()) : value;
    }
}
