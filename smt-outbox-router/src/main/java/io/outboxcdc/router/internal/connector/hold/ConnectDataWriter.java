package io.outboxcdc.router.internal.connector.hold;

import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Date;
import java.util.List;
import java.util.Map;

/** Writes Connect schemas and values for {@link ConnectDataReader}. A value begins with a letter for its Java type. */
final class ConnectDataWriter {

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    byte[] toBytes() {
        return out.toByteArray();
    }

    void schema(Schema schema) {
        value(schema.type().name());
        value(schema.isOptional());
        value(schema.name());
        value(schema.version());
        value(schema.doc());
        value(schema.parameters());
        if (schema.type() == Schema.Type.STRUCT) {
            number(schema.fields().size());
            for (Field field : schema.fields()) {
                value(field.name());
                schema(field.schema());
            }
        }
        if (schema.type() == Schema.Type.MAP) {
            schema(schema.keySchema());
        }
        if (schema.type() == Schema.Type.MAP || schema.type() == Schema.Type.ARRAY) {
            schema(schema.valueSchema());
        }
        value(schema.defaultValue());
    }

    @SuppressWarnings("JavaUtilDate") // Connect's type for times
    void value(@Nullable Object value) {
        if (value == null) {
            tagged('0', 0);
        } else if (value instanceof String text) {
            bytes('T', text.getBytes(StandardCharsets.UTF_8));
        } else if (value instanceof byte[] bytes) {
            bytes('Y', bytes);
        } else if (value instanceof ByteBuffer buffer) {
            bytes('U', Utils.toArray(buffer.duplicate()));
        } else if (value instanceof Boolean flag) {
            tagged('Z', flag ? 1 : 0);
        } else if (value instanceof Date date) {
            tagged('W', date.getTime());
        } else if (value instanceof Number number) {
            numeric(number);
        } else if (value instanceof Struct struct) {
            tagged('R', struct.schema().fields().size());
            struct.schema().fields().forEach(field -> value(struct.getWithoutDefault(field.name())));
        } else if (value instanceof Map<?, ?> map) {
            tagged('M', map.size());
            map.forEach((key, member) -> {
                value(key);
                value(member);
            });
        } else {
            List<?> list = (List<?>) value;
            tagged('A', list.size());
            list.forEach(this::value);
        }
    }

    /** Writes a varint: seven bits per byte, lowest first. */
    void number(long number) {
        long rest = number;
        for (; (rest >>> 7) != 0; rest >>>= 7) {
            out.write((int) (rest | 0x80));
        }
        out.write((int) rest);
    }

    private void numeric(Number number) {
        if (number instanceof BigDecimal decimal) {
            bytes('N', decimal.unscaledValue().toByteArray());
            number(decimal.scale());
        } else if (number instanceof Double || number instanceof Float) {
            tagged(number instanceof Double ? 'D' : 'F', Double.doubleToLongBits(number.doubleValue()));
        } else if (number instanceof Byte || number instanceof Short) {
            tagged(number instanceof Byte ? 'B' : 'S', number.longValue());
        } else {
            tagged(number instanceof Integer ? 'I' : 'L', number.longValue());
        }
    }

    private void bytes(char tag, byte[] bytes) {
        tagged(tag, bytes.length);
        out.writeBytes(bytes);
    }

    private void tagged(char tag, long number) {
        out.write(tag);
        number(number);
    }
}
