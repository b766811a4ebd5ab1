package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.pipeline.DataChangeEvent;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Counts an inserted row toward {@code max.queue.size.in.bytes} by the size of its columns, which is what a Kafka transaction has to
 * carry. Debezium walks the whole envelope and adds over 2 kB, so batches of small events end early. {@code max.queue.size}
 * and the {@link HeapShare} bound that overhead instead.
 */
final class RowSize {

    /** Room for a number, or for the framing of a text. */
    private static final int COLUMN_BYTES = 24;

    private RowSize() {}

    static long of(DataChangeEvent event) {
        if (!(event.getRecord().value() instanceof Struct change)
                || member(change, "before") != null
                || !(member(change, "after") instanceof Struct row)) {
            return event.objectSize();
        }
        long size = 0;
        for (Field column : row.schema().fields()) {
            Object value = row.get(column);
            size += COLUMN_BYTES;
            if (value instanceof String text) {
                // The intrinsic copy is faster than a loop over the characters.
                size += text.getBytes(StandardCharsets.UTF_8).length;
            } else if (value instanceof ByteBuffer bytes) {
                size += bytes.remaining();
            } else if (value instanceof byte[] bytes) {
                size += bytes.length;
            } else if (value != null
                    && (value instanceof BigDecimal || !column.schema().type().isPrimitive())) {
                return event.objectSize();
            }
        }
        return size;
    }

    private static @Nullable Object member(Struct struct, String name) {
        Field field = struct.schema().field(name);
        return field == null ? null : struct.get(field);
    }
}
