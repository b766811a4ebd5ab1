package io.outboxcdc.router.internal.decode;

import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/** A column of the outbox table, found once per table schema. */
public final class Column {

    /** The schema name of a column whose PostgreSQL type no longer exists. */
    public static final String DROPPED_TYPE = "io.outboxcdc.DroppedType";

    private final Field field;
    private final boolean hasDefault;

    /** Stands for a column that a held row lacks, or has with an unusable type. Its value is always null. */
    static Column absent(String name) {
        return new Column(new Field(name, -1, Schema.OPTIONAL_STRING_SCHEMA));
    }

    Column(Field field) {
        this.field = field;
        this.hasDefault = field.schema().defaultValue() != null;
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
     * The value as it is in the row. Connect's plain getter puts the column's default in the place of NULL; for
     * {@code DEFAULT now()} the connector reports 1970.
     */
    public @Nullable Object of(Struct row) {
        if (isAbsent()) {
            return null;
        }
        return hasDefault ? row.getWithoutDefault(field.name()) : row.get(field);
    }
}
