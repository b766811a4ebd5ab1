package io.outboxcdc.router;

import java.util.Map;

/** A place in one server's binlog. {@code file} is the number that ends the file's name. */
record BinlogPosition(long file, long position) {

    static BinlogPosition of(String file, String position) {
        return new BinlogPosition(
                Long.parseLong("0" + file.substring(file.lastIndexOf('.') + 1)), Long.parseLong(position));
    }

    static BinlogPosition ofOffset(Map<String, ?> offset) {
        return offset.get("file") instanceof String file && offset.get("pos") instanceof Number position
                ? of(file, position.toString())
                : new BinlogPosition(0, 0);
    }

    boolean isBefore(BinlogPosition other) {
        return file == other.file ? position < other.position : file < other.file;
    }
}
