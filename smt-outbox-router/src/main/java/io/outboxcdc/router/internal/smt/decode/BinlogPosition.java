package io.outboxcdc.router.internal.smt.decode;

import java.util.Optional;

/**
 * A row's position in the binlog of one MySQL or MariaDB server.
 *
 * @param offset the start of the binlog event in the file
 * @param row the row's index in that event
 */
public record BinlogPosition(String file, long offset, int row) {

    /** This position as text that sorts in commit order. Empty if the file's name does not end in its number. */
    public Optional<String> sequence() {
        try {
            long number = Long.parseLong(file.substring(file.lastIndexOf('.') + 1));
            return Optional.of("%08X-%016X-%08X".formatted(number, offset, row));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return file + ":" + offset + ":" + row;
    }
}
