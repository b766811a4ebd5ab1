package io.outboxcdc.router.internal.binlog;

import java.util.Map;

/** How far a server's binlog was read or written. {@code file} is the number that ends the file's name. */
record BinlogOffset(long file, long position) {

    static BinlogOffset of(String file, String position) {
        return new BinlogOffset(
                Long.parseLong("0" + file.substring(file.lastIndexOf('.') + 1)), Long.parseLong(position));
    }

    static BinlogOffset of(Map<String, ?> offset) {
        return offset.get("file") instanceof String file && offset.get("pos") instanceof Number position
                ? of(file, position.toString())
                : new BinlogOffset(0, 0);
    }

    boolean isBefore(BinlogOffset other) {
        return file == other.file ? position < other.position : file < other.file;
    }
}
