package io.outboxcdc.router.internal.smt.model;

import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/** Formats binary columns for headers, where StringConverter would write a Java object's name. Other values are returned unchanged. */
public final class BinaryText {

    private static final int UUID_BYTES = 16;

    private BinaryText() {}

    /** A UUID for 16 bytes, as in MySQL's {@code BIN_TO_UUID}, and otherwise hexadecimal. */
    public static @Nullable Object ofMySql(@Nullable Object value) {
        byte[] bytes = bytes(value);
        if (bytes == null) {
            return value;
        }
        ByteBuffer halves = ByteBuffer.wrap(bytes);
        return bytes.length == UUID_BYTES
                ? new UUID(halves.getLong(), halves.getLong()).toString()
                : HexFormat.of().formatHex(bytes);
    }

    /** The text of a {@code bytea}, which is how the tools read an id from the table. */
    public static @Nullable Object ofPostgres(@Nullable Object value) {
        byte[] bytes = bytes(value);
        return bytes == null ? value : "\\x" + HexFormat.of().formatHex(bytes);
    }

    /** As {@link #ofPostgres}, and also for the values that contain bytes: arrays, geometries and a numeric without a scale. */
    public static @Nullable Object ofHeader(@Nullable Object value) {
        // Nearly every header is text, and a failing check for an interface is slow.
        if (value instanceof String) {
            return value;
        }
        if (value instanceof Struct struct) {
            return ofStruct(struct);
        }
        if (value instanceof List<?> list) {
            return list.stream()
                    .map(element -> String.valueOf(ofHeader(element)))
                    .toList();
        }
        return ofPostgres(value);
    }

    /** Except for a number, this is the format of {@link Struct#toString}. */
    private static String ofStruct(Struct struct) {
        if ("io.debezium.data.VariableScaleDecimal".equals(struct.schema().name())) {
            return new BigDecimal(new BigInteger(struct.getBytes("value")), struct.getInt32("scale")).toPlainString();
        }
        return struct.schema().fields().stream()
                .filter(field -> struct.getWithoutDefault(field.name()) != null)
                .map(field -> field.name() + "=" + ofHeader(struct.get(field)))
                .collect(Collectors.joining(",", "Struct{", "}"));
    }

    private static byte @Nullable [] bytes(@Nullable Object value) {
        if (value instanceof ByteBuffer buffer) {
            return Utils.toArray(buffer.duplicate());
        }
        return value instanceof byte[] bytes ? bytes : null;
    }
}
