package io.outboxcdc.router.internal.connector.hold;

import org.apache.kafka.connect.data.ConnectSchema;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads what {@link ConnectDataWriter} wrote. */
record ConnectDataReader(ByteBuffer in) {

    @SuppressWarnings("unchecked") // parameters are written as strings
    Schema schema() {
        Schema.Type type = Schema.Type.valueOf(Objects.requireNonNull(text()));
        boolean optional = flag();
        String name = text();
        Integer version = (Integer) value(null);
        String doc = text();
        Map<String, String> parameters = (Map<String, String>) value(null);
        List<Field> fields = type == Schema.Type.STRUCT ? fields() : null;
        Schema keys = type == Schema.Type.MAP ? schema() : null;
        Schema values = type == Schema.Type.MAP || type == Schema.Type.ARRAY ? schema() : null;
        Object fallback =
                value(new ConnectSchema(type, optional, null, name, version, doc, parameters, fields, keys, values));
        // Connect rejects a struct as a default unless it has the very schema that contains it.
        return new ConnectSchema(
                type,
                optional,
                fallback instanceof Struct ? null : fallback,
                name,
                version,
                doc,
                parameters,
                fields,
                keys,
                values);
    }

    /** Reads the next value. The schema is needed only for structs. */
    @SuppressWarnings("JavaUtilDate") // Connect's type for times
    @Nullable
    Object value(@Nullable Schema schema) {
        char tag = (char) in.get();
        long number = number();
        return switch (tag) {
            case '0' -> null;
            case 'T' -> new String(bytes(number), StandardCharsets.UTF_8);
            case 'Y' -> bytes(number);
            case 'U' -> ByteBuffer.wrap(bytes(number));
            case 'Z' -> number != 0;
            case 'W' -> new Date(number);
            case 'N' -> new BigDecimal(new BigInteger(bytes(number)), (int) number());
            case 'D' -> Double.longBitsToDouble(number);
            case 'F' -> (float) Double.longBitsToDouble(number);
            case 'B' -> (byte) number;
            case 'S' -> (short) number;
            case 'I' -> (int) number;
            case 'L' -> number;
            case 'R' -> struct(Objects.requireNonNull(schema));
            case 'M' -> map(schema, number);
            case 'A' -> list(schema, number);
            default -> throw new DataException("A held event is corrupt: unknown type " + (int) tag + ".");
        };
    }

    @Nullable
    String text() {
        return (String) value(null);
    }

    boolean flag() {
        return value(null) instanceof Boolean flag && flag;
    }

    long number() {
        long number = 0;
        for (int shift = 0; ; shift += 7) {
            byte part = in.get();
            number |= (part & 0x7FL) << shift;
            if (part >= 0) {
                return number;
            }
        }
    }

    private List<Field> fields() {
        List<Field> fields = new ArrayList<>();
        for (long left = number(); left > 0; left--) {
            fields.add(new Field(text(), fields.size(), schema()));
        }
        return fields;
    }

    private Struct struct(Schema schema) {
        Struct struct = new Struct(schema);
        for (Field field : schema.fields()) {
            Object value = value(field.schema());
            if (value != null) {
                struct.put(field, value);
            }
        }
        return struct;
    }

    private Map<?, ?> map(@Nullable Schema schema, long size) {
        Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
        for (long left = size; left > 0; left--) {
            map.put(
                    value(schema == null ? null : schema.keySchema()),
                    value(schema == null ? null : schema.valueSchema()));
        }
        return map;
    }

    private List<?> list(@Nullable Schema schema, long size) {
        List<@Nullable Object> list = new ArrayList<>();
        for (long left = size; left > 0; left--) {
            list.add(value(schema == null ? null : schema.valueSchema()));
        }
        return list;
    }

    private byte[] bytes(long length) {
        byte[] bytes = new byte[(int) length];
        in.get(bytes);
        return bytes;
    }
}
