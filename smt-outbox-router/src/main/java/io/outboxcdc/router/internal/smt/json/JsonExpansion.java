package io.outboxcdc.router.internal.smt.json;

import io.debezium.config.CommonConnectorConfig.FieldNameAdjustmentMode;
import io.debezium.schema.FieldNameSelector;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.model.BoundedCache;
import io.outboxcdc.router.internal.smt.model.RecordSize;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

import java.util.function.UnaryOperator;

/**
 * Converts JSON text to structured data with a schema, for converters that need one. A document that no Connect schema
 * represents exactly is rejected. Schemas are cached by shape. Thread-safe.
 */
public final class JsonExpansion {

    /** A stream normally has few shapes. If each document has its own, a larger cache would not help. */
    public static final int SHAPES_KEPT = 1_000;

    /** What {@code JsonConverter} writes for a field of a schema besides its name, such as type, commas and quotes. */
    private static final int BYTES_OF_FIELD = 64;

    private final ShapeFinder shapes;
    private final String rootName;
    private final UnaryOperator<String> names;
    private final BoundedCache<JsonShape, Known> known = new BoundedCache<>(SHAPES_KEPT);

    private record Known(ShapeSchema schema, long bytes) {}

    /**
     * An expanded document.
     *
     * @param schemaBytes the estimated size of the serialized schema, for converters that include it in every record
     */
    public record Expanded(Schema schema, Object value, long schemaBytes) {}

    /**
     * @param rootName the name of the outermost object's schema
     * @param names adjusts member names for the converter
     */
    public JsonExpansion(ShapeFinder shapes, String rootName, UnaryOperator<String> names) {
        this.shapes = shapes;
        this.rootName = rootName;
        this.names = names;
    }

    public static JsonExpansion of(Settings.Expansion options, String rootName) {
        FieldNameSelector.FieldNamer<String> names = FieldNameSelector.defaultNonRelationalSelector(
                FieldNameAdjustmentMode.parse(options.nameAdjustment()).createAdjuster());
        ShapeFinder shapes =
                new ShapeFinder(options.missingIsNull(), options.ignoreNulls(), options.ignoreEmptyArrays());
        return new JsonExpansion(shapes, rootName, names::fieldNameFor);
    }

    public Expanded expand(String text) throws NotExpressibleException {
        Object document = JsonReader.read(text);
        if (document == null) {
            throw new NotExpressibleException(
                    "the payload is JSON's null, which many converters would turn into a tombstone");
        }
        JsonShape shape = shapes.of(document);
        Known made = known.find(shape);
        if (made == null) {
            ShapeSchema schema = ShapeSchema.of(shape, rootName, names);
            made = new Known(schema, bytes(schema.schema()));
            known.put(shape, made);
        }
        return new Expanded(made.schema.schema(), made.schema.connect(document), made.bytes);
    }

    public int remembered() {
        return known.size();
    }

    private static long bytes(@Nullable Schema schema) {
        if (schema == null) {
            return 0;
        }
        return switch (schema.type()) {
            case STRUCT -> {
                long bytes = BYTES_OF_FIELD + RecordSize.of(schema.name());
                for (Field field : schema.fields()) {
                    bytes += RecordSize.of(field.name()) + bytes(field.schema());
                }
                yield bytes;
            }
            case ARRAY -> BYTES_OF_FIELD + bytes(schema.valueSchema());
            default -> BYTES_OF_FIELD;
        };
    }
}
