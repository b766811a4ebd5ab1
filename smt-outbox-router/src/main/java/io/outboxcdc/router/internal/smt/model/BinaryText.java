package io.outboxcdc.router.internal.smt.model;

import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;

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

    private static byte @Nullable [] bytes(@Nullable Object value) {
        if (value instanceof ByteBuffer buffer) {
            return Utils.toArray(buffer.duplicate());
        }
        return value instanceof byte[] bytes ? bytes : null;
    }
}
