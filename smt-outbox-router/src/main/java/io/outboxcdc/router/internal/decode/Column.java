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

    Column(Field field) {
        this.field = field;
        this.hasDefault = field.schema().defaultValue() != null;
    }

    public String name() {
        return field.name();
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
        return hasDefault ? row.getWithoutDefault(field.name()) : row.get(field);
    }
}
