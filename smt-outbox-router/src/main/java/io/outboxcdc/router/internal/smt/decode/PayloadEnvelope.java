package io.outboxcdc.router.internal.smt.decode;

import io.outboxcdc.router.internal.smt.config.Placement;
import io.outboxcdc.router.internal.smt.model.BoundedCache;
import io.outboxcdc.router.internal.smt.model.RecordSize;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Wraps the payload and the placed columns of one table schema in the stock router's envelope. Thread-safe. */
public final class PayloadEnvelope {

    private static final int CACHE_SIZE = 1_000;

    private final @Nullable String rowName;
    private final List<OutboxTable.PlacedColumn> placed;
    private final Optional<Column> version;
    private final BoundedCache<Key, Schema> schemas = new BoundedCache<>(CACHE_SIZE);

    private record Key(String aggregateType, @Nullable Integer version, Schema payload) {}

    /**
     * Creates the envelope of one table schema.
     *
     * @param rowName the name of the row's schema
     */
    public PayloadEnvelope(@Nullable String rowName, List<OutboxTable.PlacedColumn> placed, Optional<Column> version) {
        this.rowName = rowName;
        this.placed = List.copyOf(placed);
        this.version = version;
    }

    public Struct wrap(
            Schema payloadSchema,
            @Nullable Object payload,
            Function<Column, @Nullable Object> columns,
            Struct row,
            String aggregateType) {
        Number number = (Number) version.map(column -> column.of(row)).orElse(null);
        Key key = new Key(aggregateType, number == null ? null : (Integer) number.intValue(), payloadSchema);
        Schema schema = schemas.get(key, this::schema);
        Struct value = new Struct(schema);
        put(value, schema.field(Placement.PAYLOAD), payload);
        for (OutboxTable.PlacedColumn one : placed) {
            put(value, schema.field(one.name()), columns.apply(one.column()));
        }
        return value;
    }

    public static long sizeBesidePayload(Struct value) {
        long size = 0;
        for (Field field : value.schema().fields()) {
            size += RecordSize.of(field.name())
                    + (field.name().equals(Placement.PAYLOAD)
                            ? 0
                            : RecordSize.of(value.getWithoutDefault(field.name())));
        }
        return size;
    }

    /** Skips null, which Struct rejects for a required column even if it has a default. */
    private static void put(Struct value, Field field, @Nullable Object content) {
        if (content != null) {
            value.put(field, content);
        }
    }

    private Schema schema(Key key) {
        SchemaBuilder builder = SchemaBuilder.struct().name(name(key.aggregateType));
        if (key.version != null) {
            builder.version(key.version);
        }
        builder.field(Placement.PAYLOAD, key.payload);
        for (OutboxTable.PlacedColumn one : placed) {
            builder.field(one.name(), one.column().schema());
        }
        return builder.build();
    }

    private String name(String aggregateType) {
        if (rowName == null) {
            return aggregateType;
        }
        int lastPart = rowName.lastIndexOf('.') + 1;
        return rowName.substring(0, lastPart) + aggregateType + "." + rowName.substring(lastPart);
    }
}
